// Draws the podium that the page shows as a picture, and hands it to the system's share sheet; where there is
// none for files, the browser downloads it. `index.html` loads this script when a player wants the picture.

// The width and the height of the picture, and the width of its content, in pixels.
const SIZE = 1_200;
const WIDTH = 1_040;

// The gap between two steps, the width of a step if there are few, and where they stand.
const GAP = 24;
const WIDEST_STEP = 330;
const FLOOR = 1_040;

// The heights of the steps of the first three places.
const HEIGHTS = [420, 300, 200];

// There are more than three players on the podium if some are equal.
const MOST_STEPS = 5;

// How long the file is kept for the download, which some browsers begin after the click.
const DOWNLOAD_MS = 40_000;

const text = (selector, parent = document) => parent.querySelector(selector).textContent;

// The colour that the style sheet has under this name now.
const colour = (name, element = document.documentElement) =>
  getComputedStyle(element).getPropertyValue(`--${name}`);

// Writes a line of text around the middle `x`, in letters of this size, or in smaller ones if it is too wide.
const write = (context, line, ink, [x, y], size, width = WIDTH) => {
  const choose = (size) => (context.font = `600 ${size}px Fredoka, ui-rounded, system-ui, sans-serif`);
  choose(size);
  choose(Math.min(size, (size * width) / context.measureText(line).width));
  context.fillStyle = colour(ink);
  context.fillText(line, x, y);
};

// Draws a path of a character as the page does.
const drawPath = (context, path) => {
  const { fill, stroke, strokeWidth } = getComputedStyle(path);
  const outline = new Path2D(path.getAttribute('d'));
  context.save();
  const face = path.closest('g')?.transform.baseVal.consolidate()?.matrix;
  if (face) context.transform(face.a, face.b, face.c, face.d, face.e, face.f);
  Object.assign(context, { fillStyle: fill, strokeStyle: stroke, lineCap: 'round', lineJoin: 'round' });
  context.lineWidth = parseFloat(strokeWidth);
  if (fill !== 'none') context.fill(outline);
  context.stroke(outline);
  context.restore();
};

// Whether the browser gives a page back what it has drawn. Against fingerprinting some give stripes or a blank, and
// others only change the last bit of a colour.
const canReadCanvas = () => {
  const context = document.createElement('canvas').getContext('2d');
  context.fillStyle = '#4080c0';
  context.fillRect(0, 0, 16, 16);
  const drawn = [0x40, 0x80, 0xc0, 0xff];
  const { data } = context.getImageData(0, 0, 16, 16);
  return data.filter((value, at) => Math.abs(value - drawn[at % 4]) > 8).length < data.length / 8;
};

// Draws a step with its place and its score, and on it the characters and the name of its player or its team.
const drawStep = (context, step, left, width) => {
  const { place } = step.dataset;
  const height = HEIGHTS[place - 1];
  const [top, middle] = [FLOOR - height, left + width / 2];
  const marks = [...step.querySelectorAll('.mark')];
  marks.forEach((mark, index) => {
    // A character is drawn in a square of 24.
    const scale = marks.length > 1 ? 4.4 : 8;
    context.setTransform(scale, 0, 0, scale, middle + 24 * scale * (index - marks.length / 2), top - 22.2 * scale);
    for (const path of mark.querySelectorAll('path')) drawPath(context, path);
  });
  context.resetTransform();
  context.beginPath();
  // Safari 15 has no `roundRect`.
  (context.roundRect ?? context.rect).call(context, left, top, width, height, 28);
  context.fillStyle = colour(place === '1' ? 'gold' : 'soft');
  context.fill();
  context.strokeStyle = colour('line');
  context.lineWidth = 4;
  context.stroke();
  const ink = place === '1' ? 'face' : 'ink';
  write(context, text('.name', step), 'ink', [middle, top - (marks.length > 1 ? 120 : 190)], 50, width);
  write(context, place, ink, [middle, top + 105], 104);
  write(context, text('b', step), ink, [middle, top + 172], 56, width);
};

const draw = () => {
  const canvas = document.createElement('canvas');
  canvas.width = canvas.height = SIZE;
  const context = canvas.getContext('2d');
  context.fillStyle = colour('paper');
  context.fillRect(0, 0, SIZE, SIZE);
  context.textAlign = 'center';
  write(context, 'Seesaw', 'faint', [SIZE / 2, 130], 60);
  write(context, text('main h1'), 'ink', [SIZE / 2, 250], 92);
  // The second stands to the left of the first.
  const [first, ...others] = [...document.querySelector('.steps').children].slice(0, MOST_STEPS);
  const steps = [...others.splice(0, 1), first, ...others].filter(Boolean);
  const width = Math.min((WIDTH + GAP) / steps.length - GAP, WIDEST_STEP);
  steps.forEach((step, index) => {
    const left = (SIZE + GAP) / 2 + (width + GAP) * (index - steps.length / 2);
    drawStep(context, step, left, width);
  });
  const site = (location.host + location.pathname).replace(/\/+$/, '');
  write(context, site, 'faint', [SIZE / 2, 1_130], 44);
  return new Promise((resolve) => canvas.toBlob(resolve, 'image/png'));
};

const download = (file) => {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(file);
  link.download = file.name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), DOWNLOAD_MS);
};

// Shares the picture. `src/browser/picture.rs` calls it.
export const share = async () => {
  if (!canReadCanvas()) throw new Error('the browser does not let the page read a canvas');
  const file = new File([await draw()], 'seesaw.png', { type: 'image/png' });
  const data = { files: [file] };
  if (!navigator.canShare?.(data)) return download(file);
  // The person may close the sheet, which needs no message. The browser refuses to open it long after the click.
  return navigator.share(data).catch(({ name }) => name === 'AbortError' || download(file));
};
