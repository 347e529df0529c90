// The page of `src/main.rs` with Yjs.
// @ts-expect-error Only the bundler of the measurement has the package.
import { IndexeddbPersistence } from 'y-indexeddb';
// @ts-expect-error Only the bundler of the measurement has the package.
import { WebrtcProvider } from 'y-webrtc';
// @ts-expect-error Only the bundler of the measurement has the package.
import * as Y from 'yjs';

performance.mark('start');
if (!location.hash) history.replaceState(null, '', `#${crypto.randomUUID()}`);

const doc = new Y.Doc();
const items = doc.getArray('items');
new IndexeddbPersistence(location.hash, doc);
const provider = new WebrtcProvider(location.hash, doc, {
  signaling: [document.querySelector('meta[name=seesaw-signalling]')?.getAttribute('content')],
  peerOpts: { config: { iceServers: [] } },
});

/** @type {Y.Map[]} */
const added = [];
let last = 1;

/**
 * The next number of Lehmer's generator, of which both pages draw the same series.
 * @param {number} below
 */
function random(below) {
  last = (last * 48271) % 0x7fffffff;
  return last % below;
}

function newItem() {
  const text = String.fromCharCode(...Array.from({ length: 60 }, () => 97 + random(26)));
  return new Y.Map(Object.entries({ text, is_done: false }));
}

/** @param {number} length */
function add(length) {
  added.push(...Array.from({ length }, newItem));
  items.push(added.slice(-length));
}

/** @param {Y.Map} item */
function tick(item) {
  item.set('is_done', !item.get('is_done'));
}

function burst() {
  for (let ticks = 0; ticks < 40; ticks++) tick(added[random(added.length)]);
}

function churn() {
  for (let rows = 0; rows < 1000; rows++) items.insert(random(items.length + 1), [newItem()]);
  while (items.length > 20) items.delete(random(items.length));
}

/** The bytes that a returning peer with one tick and this page exchange: a state vector and an update each way. */
function bytesOfReturn() {
  const peer = new Y.Doc();
  Y.applyUpdate(peer, Y.encodeStateAsUpdate(doc));
  tick(peer.getArray('items').get(0));
  const [ours, theirs] = [Y.encodeStateVector(doc), Y.encodeStateVector(peer)];
  const messages = [ours, theirs, Y.encodeStateAsUpdate(doc, theirs), Y.encodeStateAsUpdate(peer, ours)];
  return messages.reduce((sum, message) => sum + message.length, 0);
}

/** @param {Y.Map} item */
function row(item) {
  const box = Object.assign(document.createElement('input'), { type: 'checkbox', onchange: () => tick(item) });
  const update = () => {
    box.checked = item.get('is_done');
  };
  item.observe(update);
  update();
  const element = document.createElement('li');
  element.append(box, item.get('text'));
  return element;
}

/**
 * @param {string} selector
 * @param {(Node | string)[]} content
 */
function show(selector, content) {
  document.querySelector(selector)?.replaceChildren(...content);
}

items.observe(() => {
  show('output', [String(items.length)]);
  show('ul', items.slice(Math.max(0, items.length - 10)).reverse().map(row));
});
provider.awareness.setLocalState({});
provider.awareness.on('change', () => {
  show('[role=status]', provider.awareness.getStates().size > 1 ? ['connected'] : []);
});

const buttons = { short: () => add(10), long: () => add(1000), burst, churn: () => doc.transact(churn) };
for (const [id, act] of Object.entries(buttons)) document.getElementById(id)?.addEventListener('click', act);
Object.assign(window, { bytesOfReturn, bytesOfState: () => Y.encodeStateAsUpdate(doc).length });
