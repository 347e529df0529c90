// A service worker that opens a page of trunk without a network. If the server answers in time, a visit gets what it
// would get without a worker. If the server is unreachable, failing or slow, the visit gets the copy that an earlier
// visit has left. The worker needs HTTPS or localhost. Copy it beside your `index.html`, and add these lines there:
//
//     <link data-trunk rel="copy-file" href="offline.js" />
//     <script>navigator.serviceWorker?.register('./offline.js')</script>

const worker = /** @type {ServiceWorkerGlobalScope} */ (/** @type {unknown} */ (self));
const HOME = worker.registration.scope;
const CACHE = `offline ${HOME}`;
const OWN_NAME = location.pathname.replace(/.*\//, '');
const HASHED = /-[0-9a-f]{8,16}(_bg)?\.\w+$/;
const FILE_KINDS = ['font', 'image', 'manifest', 'script', 'style'];

/** @typedef {Map<string, Promise<Response | undefined>>} Downloads */
const twoSeconds = () => new Promise((resolve) => setTimeout(resolve, 2_000));
const newVisit = () => ({ timeUp: twoSeconds(), usesCopy: false, showsApp: true, downloads: new Map() });
/** @type {{timeUp: Promise<undefined>, usesCopy: boolean, showsApp: boolean, downloads: Downloads}} */
let latestVisit = newVisit();
let requests = new AbortController();
let hasWithdrawn = false;

worker.addEventListener('install', (event) => {
  worker.skipWaiting();
  event.waitUntil(update(event, askPage(HOME), new Map()).catch(console.info));
});
worker.addEventListener('fetch', (event) => {
  const { method, mode, destination, url } = event.request;
  const address = url.split(/[?#]/)[0].replace(/\/index\.html$/, '/');
  if (hasWithdrawn || method !== 'GET' || !address.startsWith(HOME)) return;
  if (mode === 'navigate') event.respondWith(page(event, address));
  else if (FILE_KINDS.includes(destination) || address.endsWith('.wasm')) event.respondWith(file(event));
});

/** @type {(event: FetchEvent, address: string) => Promise<Response>} */
async function page(event, address) {
  // Requests that still hang would hold up those of this visit.
  if (latestVisit.usesCopy) requests.abort();
  if (requests.signal.aborted) requests = new AbortController();
  latestVisit = newVisit();
  const [visit, answer] = [latestVisit, askPage(event.request)];
  if (/\.\w+$/.test(address)) return answer;
  const home = address === HOME ? answer : askPage(HOME);
  const arrived = update(event, home, visit.downloads).then(() => true, console.info);
  event.waitUntil(arrived);
  const html = await Promise.race([htmlOf(answer), visit.timeUp]).catch(() => undefined);
  const isAnswered = html !== undefined && !isFailure(await answer);
  visit.showsApp = !isAnswered || html.includes('.wasm');
  const hasFiles = (visit.showsApp || address === HOME) && (await Promise.race([arrived, visit.timeUp]));
  if (isAnswered && (hasFiles || !visit.showsApp)) return answer;
  const copy = await fromCopy(HOME);
  if (!copy) return answer;
  visit.usesCopy = true;
  // At a route, relative links must still begin at the folder.
  const text = await copy.text();
  const needsBase = new URL('.', address).href !== HOME && !/<base\s[^>]*href=["']?(\/|http)/i.test(text);
  return new Response(needsBase ? text.replace(/<(base|link|script)\b/i, `<base href="${HOME}">$&`) : text, copy);
}

/** @param {FetchEvent} event */
async function file(event) {
  const { url } = event.request;
  const [visit, copy] = [latestVisit, await fromCopy(url)];
  const early = visit.downloads.get(url);
  const answer = early ? undefined : fetch(event.request, { cache: 'no-cache', signal: copy && requests.signal });
  const arriving = answer ? fileOf(answer) : early;
  event.waitUntil(Promise.resolve(visit.showsApp && answer ? keep(url, arriving) : arriving).catch(console.info));
  if (answer && !copy) return answer;
  const timeUp = (early ? visit.timeUp : twoSeconds()).then(() => copy ?? arriving);
  const first = (visit.usesCopy && copy) || (await Promise.race([arriving, timeUp]).catch(() => copy?.clone()));
  if (copy && first === copy) visit.usesCopy = true;
  const found = first?.clone() ?? (HASHED.test(url) && copy);
  if (!found) return answer ?? fetch(event.request, { cache: 'no-cache' });
  // Without this header, the tab's next visit would take the file from Chromium's memory, and not ask this worker.
  return new Response(found.body, { headers: { ...Object.fromEntries(found.headers), 'cache-control': 'no-cache' } });
}

/** @type {(event: ExtendableEvent, home: Promise<Response>, downloads: Downloads) => Promise<unknown>} */
async function update(event, home, downloads) {
  const [html, { ok, status, headers }] = await Promise.all([htmlOf(home), home]);
  const isApp = ok && html.includes('.wasm');
  hasWithdrawn ||= !(isApp && html.includes(OWN_NAME)) && status !== 404 && (await isAnotherSite(isApp));
  if (hasWithdrawn) return Promise.all([worker.registration.unregister(), caches.delete(CACHE)]);
  if (html.includes('.well-known/trunk/ws')) return caches.delete(CACHE);
  if (!isApp) return;
  const links = linksOf(html);
  for (const { url } of links) downloads.set(url, fileOf(fetch(url, { cache: 'no-cache', signal: requests.signal })));
  for (const download of downloads.values()) download.catch(console.info);
  // The page waits only for the files for which the copy can't stand in.
  const awaited = links.filter(({ url, isProgram }) => isProgram || HASHED.test(url));
  const files = await Promise.all(awaited.map(async (link) => ({ ...link, found: await downloads.get(link.url) })));
  if (files.some(({ isProgram, found }) => isProgram && !found)) return;
  await store(html, headers, files).catch(console.info);
  const others = links.filter((link) => !awaited.includes(link)).map(({ url }) => keep(url, downloads.get(url)));
  event.waitUntil(Promise.race([Promise.allSettled(others), twoSeconds()]));
}

/** @type {(html: string, headers: Headers, files: {url: string, found?: Response}[]) => Promise<void>} */
async function store(html, headers, files) {
  const [cache, previous] = [await caches.open(CACHE), await htmlOf(fromCopy(HOME))];
  await Promise.all(files.map(({ url, found }) => found && cache.put(url, found.clone())));
  await cache.put(HOME, new Response(html, { headers }));
  // Another tab may still be loading the previous release.
  const needed = [HOME, ...linksOf(html + previous).map(({ url }) => url)];
  if (html !== previous) for (const { url } of await cache.keys()) if (!needed.includes(url)) await cache.delete(url);
}

/** @type {(url: string, arriving?: Promise<Response | undefined>) => Promise<void>} Adds a single file to the copy. */
async function keep(url, arriving) {
  const [found, html] = [(await arriving)?.clone(), await htmlOf(fromCopy(HOME))];
  const isProgram = linksOf(html).some((link) => link.url === url && link.isProgram);
  if (found && html && !isProgram) await (await caches.open(CACHE)).put(url, found);
}

/** @param {boolean} isApp A login page takes the place of this script too, but has no WebAssembly. */
async function isAnotherSite(isApp) {
  const headers = { Accept: 'text/javascript' };
  const script = await fetch(location.href, { cache: 'no-store', redirect: 'manual', headers });
  if (!script.ok) return [404, 410].includes(script.status);
  return isHtml(script) ? isApp : !(await script.text()).includes('only this worker has these words');
}

/** @type {(answer: Promise<Response>, isFresh?: boolean) => Promise<Response | undefined>} A whole file, if any. */
async function fileOf(answer, isFresh = false) {
  const response = (await answer).clone();
  const [{ url, ok, status, headers }, bytes] = [response, await response.clone().arrayBuffer()];
  if (isFailure(response)) throw new Error(`${url} has status ${status}`);
  const isBroken = url.endsWith('.wasm') && !WebAssembly.validate(bytes);
  // The browser's own cache may hold half a file with the date of the whole file. Only an ETag tells them apart.
  const isInDoubt = isBroken || (/\.(css|js)$/.test(url) && headers.has('Last-Modified') && !headers.has('ETag'));
  if (ok && isInDoubt && !isFresh) return fileOf(fetch(url, { cache: 'reload', signal: requests.signal }), true);
  return ok && !isHtml(response) && !isBroken ? response : undefined;
}

/** @param {string} html The program is the WebAssembly and its scripts, which work only together. */
function linksOf(html) {
  const plain = html.replace(/<!--.*?-->/gs, '').replace(/&#(x?\w+);/g, (_, code) => String.fromCharCode(+`0${code}`));
  return Array.from(plain.matchAll(/<(?:img|link|script)\b[^>]*?\s(?:href|src)=["']?([^"'\s>]+)[^>]*/gi))
    .filter(([, link]) => link.startsWith(HOME) || !/^(\w+:|\/\/)/.test(link))
    .map(([tag, link]) => ({ url: new URL(link, HOME).href, isProgram: /\bmodulepreload\b|\.wasm\b/.test(tag) }))
    .filter(({ url }) => url.startsWith(HOME) && url !== HOME);
}

const askPage = (/** @type {RequestInfo} */ request) => fetch(request, { cache: 'reload', redirect: 'manual' });
const isFailure = (/** @type {Response} */ { status }) => status >= 500 || status === 429;
const isHtml = (/** @type {Response} */ { headers }) => headers.get('Content-Type')?.startsWith('text/html');
/** @param {Promise<Response | undefined>} answer */
const htmlOf = (answer) => answer.then((response) => (response && isHtml(response) ? response.clone().text() : ''));
/** @param {string} url Reading fails where the browser grants no storage. */
const fromCopy = (url) => caches.match(url, { cacheName: CACHE, ignoreVary: true }).catch(() => undefined);
