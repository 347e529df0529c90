// The game's service worker. If the server answers in time, a visit gets what it would get without a worker. If the
// server is unreachable, failing or slow, the visit gets the copy that an earlier visit has left.
// docs/adr/0043-network-first.md has the reasons and the limits.

const worker = /** @type {ServiceWorkerGlobalScope} */ (/** @type {unknown} */ (self));
const HOME = worker.registration.scope;
const CACHE = `seesaw ${HOME} 1`;

// The files of a release have a hash in their names. The program is those files without which nothing starts.
const HASHED = /-[0-9a-f]{8,16}(_bg)?\.\w+$/;
const UNHASHED = /\/(manifest\.webmanifest|icons\/[^/]+|lab\.js|lab_bg\.wasm)$/;
const PROGRAM = /\/seesaw-app-[^/]+$|\.wasm$/;
const GAME_PAGE = /\/seesaw-app-\w+\.js/;
const MANIFEST = ['manifest.webmanifest', 'icons/icon-192.png', 'icons/icon-512.png', 'icons/maskable-512.png'];

/** @typedef {Map<string, Promise<Response | undefined>>} Downloads */
const twoSeconds = () => new Promise((resolve) => setTimeout(resolve, 2_000));
const newVisit = () => ({ timeUp: twoSeconds(), usesCopy: false, downloads: /** @type {Downloads} */ (new Map()) });
let latestVisit = newVisit();
let requests = new AbortController();

worker.addEventListener('install', (event) => {
  worker.skipWaiting();
  const keepManifest = () => Promise.all(MANIFEST.map((name) => keep(HOME + name, download(HOME + name))));
  const updated = update(askPage(HOME), new Map());
  event.waitUntil(updated.then(() => Promise.race([keepManifest(), twoSeconds()])).catch(console.info));
});
worker.addEventListener('activate', (event) => event.waitUntil(worker.clients.claim()));
worker.addEventListener('message', (event) => event.waitUntil(offerRelease(event)));
worker.addEventListener('fetch', (event) => {
  const [url] = event.request.url.split(/[?#]/);
  if (event.request.method !== 'GET' || !url.startsWith(HOME)) return;
  const isVisit = event.request.mode === 'navigate';
  if (isVisit && [HOME, `${HOME}index.html`].includes(url)) event.respondWith(page(event));
  if (!isVisit && (HASHED.test(url) || UNHASHED.test(url))) event.respondWith(file(event, url));
});

/** @param {FetchEvent} event */
async function page(event) {
  // Requests that still hang would hold up those of this visit.
  if (latestVisit.usesCopy) requests.abort();
  if (requests.signal.aborted) requests = new AbortController();
  latestVisit = newVisit();
  const [visit, answer, previous] = [latestVisit, askPage(event.request), await copiedHtml()];
  // Most visits find the same release, so its files are checked in the same round trip as the page.
  for (const url of filesOf(previous)) visit.downloads.set(url, download(url));
  const arrived = update(answer, visit.downloads).then(() => true, console.info);
  event.waitUntil(Promise.allSettled([arrived, ...visit.downloads.values()]));
  const html = await Promise.race([htmlOf(answer), visit.timeUp]).catch(() => undefined);
  // The copy can't stand in for the files of a new release, so that page waits for them.
  const hasFiles = html === previous || (await Promise.race([arrived, visit.timeUp]));
  if (html !== undefined && !isFailure(await answer) && (hasFiles || !GAME_PAGE.test(html))) return answer;
  const copy = await fromCopy(HOME);
  visit.usesCopy = copy !== undefined;
  return copy ?? answer;
}

/** @type {(event: FetchEvent, url: string) => Promise<Response>} */
async function file(event, url) {
  const [visit, copy] = [latestVisit, await fromCopy(url)];
  const early = visit.downloads.get(url) ?? (HASHED.test(url) ? copy?.clone() : undefined);
  const arriving = copy && visit.usesCopy ? copy : (early ?? download(url));
  const timeUp = (early ? visit.timeUp : twoSeconds()).then(() => copy ?? arriving);
  if (UNHASHED.test(url)) event.waitUntil(keep(url, arriving).catch(console.info));
  const first = await Promise.race([arriving, timeUp]).catch(() => undefined);
  if (copy && first === copy) visit.usesCopy = true;
  const found = first?.clone() ?? copy;
  if (!found) return fetch(event.request);
  // Without this header, the tab's next visit would take the file from Chromium's memory, and not ask this worker.
  return new Response(found.body, { headers: { ...Object.fromEntries(found.headers), 'cache-control': 'no-cache' } });
}

/** @type {(answer: Promise<Response>, downloads: Downloads) => Promise<boolean>} Whether a whole game has arrived. */
async function update(answer, downloads) {
  const [html, { ok, status, headers }] = await Promise.all([htmlOf(answer), answer]);
  const isGame = ok && GAME_PAGE.test(html);
  const mustWithdraw = !isGame && status !== 404 && (await isAnotherSite(html));
  if (mustWithdraw) await Promise.all([worker.registration.unregister(), caches.delete(CACHE)]);
  if (!isGame) return false;
  if (html.includes('.well-known/trunk/ws')) return caches.delete(CACHE).then(() => true);
  const urls = filesOf(html);
  for (const url of urls) downloads.set(url, downloads.get(url) ?? download(url));
  const files = await Promise.all(urls.map((url) => downloads.get(url)));
  const isWhole = urls.every((url, at) => files[at] || !PROGRAM.test(url));
  if (isWhole) await store(html, headers, downloads).catch(console.info);
  return isWhole;
}

/** @type {(html: string, headers: Headers, downloads: Downloads) => Promise<void>} */
async function store(html, headers, downloads) {
  const [cache, previous] = [await caches.open(CACHE), await copiedHtml()];
  await Promise.all(filesOf(html).map((url) => keep(url, downloads.get(url))));
  await cache.put(HOME, new Response(html, { headers }));
  if (html === previous) return;
  // Another tab may still be loading the previous release.
  const needed = [HOME, ...filesOf(html + previous)];
  for (const { url } of await cache.keys()) {
    if (UNHASHED.test(url)) keep(url, download(url)).catch(console.info);
    else if (!needed.includes(url)) await cache.delete(url);
  }
}

/** @type {(url: string, arriving?: Response | Promise<Response | undefined>) => Promise<void>} */
async function keep(url, arriving) {
  const found = (await arriving)?.clone();
  if (found && (await caches.has(CACHE))) await (await caches.open(CACHE)).put(url, found);
}

/** @param {string} html A login page takes the place of this script too, but has no WebAssembly. */
async function isAnotherSite(html) {
  const headers = { Accept: 'text/javascript' };
  const script = await fetch(location.href, { cache: 'no-store', redirect: 'manual', headers });
  if (!script.ok) return [404, 410].includes(script.status);
  return isHtml(script) ? html.includes('.wasm') : !(await script.text()).includes('seesaw-app');
}

/** @param {ExtendableMessageEvent} event An open page sends its head, and gets an answer if it is outdated. */
async function offerRelease(event) {
  const [answer, running, { signal }] = [askPage(HOME), filesOf(event.data), requests];
  const isNew = filesOf(await htmlOf(answer).catch(() => '')).some((url) => !running.includes(url));
  if (isNew && (await update(answer, new Map()).catch(console.info))) event.source?.postMessage('outdated');
  else if (signal.aborted) await offerRelease(event);
}

/** @type {(url: string, cache?: RequestCache) => Promise<Response | undefined>} A whole file, if the server has it. */
async function download(url, cache = 'no-cache') {
  const response = await fetch(url, { cache, signal: requests.signal });
  const [{ ok, status, headers }, bytes] = [response, await response.clone().arrayBuffer()];
  if (isFailure(response)) throw new Error(`${url} has status ${status}`);
  const isBroken = url.endsWith('.wasm') && !WebAssembly.validate(bytes);
  // The browser's own cache may hold half a file with the date of the whole file. Only an ETag tells them apart.
  const isInDoubt = isBroken || (/\.(css|js)$/.test(url) && headers.has('Last-Modified') && !headers.has('ETag'));
  if (ok && isInDoubt && cache !== 'reload') return download(url, 'reload');
  return ok && !isHtml(response) && !isBroken ? response : undefined;
}

/** @param {string} html The program comes first, because a browser has only six connections. */
function filesOf(html) {
  const names = Array.from(html.matchAll(/(?:href|src)="([^"]+)"/g), ([, it]) => it).filter((it) => HASHED.test(it));
  const urls = names.map((name) => new URL(name, HOME).href).filter((url) => url.startsWith(HOME));
  return [...new Set([...urls.filter((url) => PROGRAM.test(url)), ...urls])];
}

const askPage = (/** @type {RequestInfo} */ request) => fetch(request, { cache: 'no-cache', signal: requests.signal });
const isFailure = (/** @type {Response} */ { status }) => status >= 500 || status === 429;
const isHtml = (/** @type {Response} */ { headers }) => headers.get('Content-Type')?.startsWith('text/html');
const htmlOf = async (/** @type {Promise<Response | undefined>} */ answer) => (await answer)?.clone().text() ?? '';
const copiedHtml = () => htmlOf(fromCopy(HOME)).catch(() => '');
/** @param {string} url Reading fails where the browser grants no storage. */
const fromCopy = (url) => caches.match(url, { cacheName: CACHE, ignoreVary: true }).catch(() => undefined);
