// The service worker, which makes the app available without a network.
//
// - A release is the page with its files. It replaces the cached release only when all of them have arrived and are
//   sound. A visit waits for that if the line allows, so that players run the same release. Otherwise the visit gets
//   the cached release, whose page offers the new one once that has arrived.
// - Files with a hash in their name never change and come from the cache. The texts of a language are
//   cached when a page first asks this worker for them, all other files as soon as the app was drawn.
// - The manifest and its icons come from the network, and from the cache if the network fails.
//   Browsers request them at each visit.
// - So do the files of the lab, which have no hash. They are cached when a page asks for them.
// - The worker does not handle any other request, and withdraws when another site has taken its address.
//
// `examples/shopping-list/offline.js` replaces its release and withdraws by the same rules, and shares their stories.

// While a site has the game or no page at all, browsers keep this worker even after the file is deleted. To remove the
// worker from the visitors' browsers, serve the following script as `sw.js`.
//
//     self.addEventListener('install', () => self.skipWaiting());
//     self.addEventListener('activate', (event) => {
//       const forget = async () => {
//         const names = await caches.keys();
//         const ours = names.filter((name) => name.startsWith(`seesaw ${self.registration.scope} `));
//         await Promise.all(ours.map((name) => caches.delete(name)));
//         await self.registration.unregister();
//       };
//       event.waitUntil(forget());
//     });

// People notice a delay of about a second.
const NETWORK_TIMEOUT_MS = 1_000;

// A new release is worth a longer wait. The wait begins again if it has brought so many bytes, counted after
// decompression. That takes about 1 Mbit/s, at which a whole release arrives within three such waits.
const RELEASE_TIMEOUT_MS = 2_000;
const GOOD_PROGRESS_BYTES = 500_000;

// The URL of the page, which is also that of the folder with all files.
const PAGE_URL = self.registration.scope;

// Other apps of the same origin may have caches of their own.
const CACHE_PREFIX = `seesaw ${PAGE_URL} `;

// The number must change when the layout of the cache changes.
const CACHE_NAME = `${CACHE_PREFIX}1`;

// The form in which trunk names such files. The server has the same rule.
const HASHED_NAME = /-[0-9a-f]{8,16}(_bg)?\.[a-z0-9]+$/;

// The script and the WebAssembly that start the app. A page that names them is the game's.
const APP_FILE = /\/seesaw-app-[0-9a-f]+(\.js|_bg\.wasm)/;

// The texts of a language, which are cached when a page first asks for them.
const TEXTS = /\.txt$/;

// Browsers identify an installed app by these URLs, so they contain no hash.
const MANIFEST_URL = `${PAGE_URL}manifest.webmanifest`;
const MANIFEST_OR_ICON = /\/(manifest\.webmanifest|icons\/[^/]+)$/;

const LAB_URLS = [`${PAGE_URL}lab.js`, `${PAGE_URL}lab_bg.wasm`];

// Each visit ends the downloads of the visit before, which may hang.
let downloads = new AbortController();
let downloadedBytes = 0;

// The end of the latest update, and the end of the latest visit's wait for its update.
let updating;
let visitWaiting;

self.addEventListener('install', (event) => {
  // A new worker may take over open pages at once, because all state is in the cache.
  self.skipWaiting();
  event.waitUntil(update(fetchPage(PAGE_URL), findOwnScript()));
});

self.addEventListener('activate', (event) => {
  event.waitUntil(Promise.all([self.clients.claim(), deleteOldCaches()]));
});

self.addEventListener('message', (event) => {
  event.waitUntil(reportNewVersion(event.source, event.data).catch(() => {}));
});

self.addEventListener('fetch', (event) => {
  const { method, mode, url } = event.request;
  const [address] = url.split(/[?#]/, 1);
  if (method !== 'GET' || !address.startsWith(PAGE_URL)) return;
  if (mode === 'navigate') {
    const isPage = address === PAGE_URL || address === `${PAGE_URL}index.html`;
    if (isPage) event.respondWith(pageResponse(event));
  } else if (HASHED_NAME.test(address)) {
    event.respondWith(cacheFirst(event.request));
  } else if (MANIFEST_OR_ICON.test(address)) {
    event.respondWith(networkFirst(event.request));
  } else if (LAB_URLS.includes(address)) {
    event.respondWith(networkFirst(event.request, (response) => keep(address, response)));
  }
});

// The server's page if it arrives in time with all its files, else the cached one.
async function pageResponse(event) {
  downloads.abort();
  downloads = new AbortController();
  const soon = timeLimit(NETWORK_TIMEOUT_MS);
  const [fetched, script] = [fetchPage(event.request), findOwnScript()];
  // A release that arrives too late is cached for the next visit.
  const updated = update(fetched, script);
  event.waitUntil(updated);
  const isWhole = whileLineIsGood(updated);
  const previous = await cachedHtml();
  const page = await soon(fetched);
  visitWaiting = page && isWhole;
  if (page && (!previous || (page.response.ok && page.html === previous) || (await isWhole))) return page.response;
  // The delays and errors of a server without this script are those of another site.
  const isOurs = APP_FILE.test(page?.html) || !(await soon(script))?.isAbsent;
  return (isOurs && (await fromCache(PAGE_URL))) || (await fetched).response;
}

// The result of an update, or nothing once its downloads are slow.
async function whileLineIsGood(updated) {
  const goal = downloadedBytes + GOOD_PROGRESS_BYTES;
  const result = await timeLimit(RELEASE_TIMEOUT_MS)(updated);
  return result === undefined && downloadedBytes >= goal ? whileLineIsGood(updated) : result;
}

// A file with a hash in its name. The texts of a language are cached when they are first needed.
async function cacheFirst(request) {
  const { url } = request;
  // The update may find that a cached file is too short. The app and its styles can't wait, and rely on `isSound`.
  if (!APP_FILE.test(url) && !/\.(css|wasm)$/.test(url)) await visitWaiting;
  const cached = await soundFromCache(url);
  if (cached) return APP_FILE.test(url) || url.endsWith('.wasm') ? cached : forOneVisit(cached);
  const response = await download(url).catch(() => undefined);
  if (!response) return fetch(request);
  return TEXTS.test(url) ? keep(url, response) : response;
}

// Chromium would use its copy in the tab's memory again, even after this worker has mended the file.
function forOneVisit({ body, headers }) {
  return new Response(body, { headers: { ...Object.fromEntries(headers), 'cache-control': 'no-cache' } });
}

// Caches a file that only some pages need. Storage may be full, and the page gets the file all the same.
async function keep(url, response) {
  const copy = response.clone();
  await caches.open(CACHE_NAME).then((cache) => cache.put(url, copy)).catch(() => {});
  return response;
}

async function networkFirst(request, onResponse) {
  return download(request.url).then(onResponse, async () => (await fromCache(request)) ?? fetch(request));
}

// Caches the server's release, or withdraws. Returns false if the server has no whole page to show.
function update(fetched, script) {
  const { signal } = downloads;
  const attempt = async ({ response, html }) => {
    const { ok, redirected, status } = response;
    // A redirection or a refusal may lead to the site's own login.
    if (!ok || redirected) return status < 500 && status !== 404 && status !== 429;
    const isApplication = html.includes('.wasm');
    if (!APP_FILE.test(html) && (await script).isAbsent) {
      // A network's login page takes the place of this script too. But it is no application, and finds every file.
      const isAnotherSite = isApplication || (await script).isNotFound;
      if (isAnotherSite) await Promise.all([self.registration.unregister(), caches.delete(CACHE_NAME)]);
      return true;
    }
    if (hasEnd(await cachedHtml()) && !hasEnd(html)) throw new Error('the page does not end with </html>');
    if (isApplication) await cacheRelease(html, response.headers, signal);
    return true;
  };
  updating = fetched.then(attempt).catch((reason) => {
    console.info('The cached release stays:', reason);
    return false;
  });
  return updating;
}

// Caches a page and all files that it needs, or fails and caches nothing. It also mends the files of the cached page.
async function cacheRelease(html, headers, signal) {
  const previous = await cachedHtml();
  const files = hashedFiles(html);
  const requests = await caches.open(CACHE_NAME).then((cache) => cache.keys()).catch(() => []);
  const keys = requests.map(({ url }) => url);
  // Of the texts, only those of languages that were used before.
  const withoutHash = (url) => url.replace(HASHED_NAME, '');
  const used = keys.filter((url) => TEXTS.test(url)).map(withoutHash);
  const wanted = files.filter((file) => !TEXTS.test(file) || used.includes(withoutHash(file)));
  const arriving = wanted.map((url) => downloadUnlessCached(url, signal));
  if (html !== previous) arriving.push(downloadManifestAndIcons(signal));
  const arrived = new Map((await Promise.all(arriving)).flat());
  try {
    const cache = await caches.open(CACHE_NAME);
    await Promise.all(Array.from(arrived, ([url, response]) => cache.put(url, response)));
    if (html === previous) return;
    await cache.put(PAGE_URL, new Response(html, { headers }));
    // The files of the previous release are kept, because another tab may be loading it.
    const needed = new Set([PAGE_URL, ...LAB_URLS, ...arrived.keys(), ...files, ...hashedFiles(previous)]);
    await Promise.all(keys.filter((url) => !needed.has(url)).map((url) => cache.delete(url)));
  } catch (reason) {
    console.info('The release comes from the network, because it could not be stored:', reason);
  }
}

// This function and the next return entries for the cache: pairs of a URL and a response.
async function downloadUnlessCached(url, signal) {
  const cached = await soundFromCache(url);
  if (!cached) return [[url, await download(url, signal)]];
  // A part of a file can look sound. With a range, the server tells the length before compression.
  const head = await fetch(url, { method: 'HEAD', cache: 'no-store', headers: { Range: 'bytes=0-' }, signal });
  const length = head.ok && !isHtml(head) ? Number(head.headers.get('Content-Length')) : 0;
  return length > (await cached.blob()).size ? [[url, await download(url, signal, 'reload')]] : [];
}

async function downloadManifestAndIcons(signal) {
  const manifest = await download(MANIFEST_URL, signal);
  const urls = (await manifest.clone().json()).icons.map(({ src }) => new URL(src, PAGE_URL).href);
  const icons = await Promise.all(urls.map(async (url) => [url, await download(url, signal)]));
  return [[MANIFEST_URL, manifest], ...icons];
}

// A sound copy of a file. The browser's own cache may hold a part, with the same date as the whole file.
async function download(url, signal, cache = 'no-cache') {
  const response = await fetch(url, { cache, signal });
  const write = ({ length }) => {
    downloadedBytes += length;
  };
  await response.clone().body?.pipeTo(new WritableStream({ write }));
  if (await isSound(url, response)) return response;
  if (response.ok && cache !== 'reload') return download(url, signal, 'reload');
  throw new Error(`${url} has not arrived whole`);
}

// The server's answer with its HTML. As in `download`, a part is fetched again.
async function fetchPage(request, cache = 'no-cache') {
  const response = await fetch(request, { cache });
  const html = await response.clone().text();
  return response.ok && !hasEnd(html) && cache !== 'reload' ? fetchPage(request, 'reload') : { response, html };
}

// Waits for the whole response. It must not be an error, a page in place of the file, or visibly cut off.
async function isSound(url, response) {
  if (!response?.ok || isHtml(response)) return false;
  const bytes = await response.clone().arrayBuffer();
  if (bytes.byteLength === 0) return false;
  if (url.endsWith('.wasm')) return WebAssembly.validate(bytes);
  if (!/\.(css|js|webmanifest)$/.test(url)) return true;
  const text = new TextDecoder().decode(bytes);
  // A script that loads WebAssembly ends with its default export. The game's other files close all their braces.
  if (APP_FILE.test(url) || LAB_URLS.includes(url)) return /\bexport default\b|\bas default\b[^}]*}/.test(text);
  return text.split('{').length <= text.split('}').length;
}

function isHtml(response) {
  return response.headers.get('Content-Type')?.startsWith('text/html');
}

function hasEnd(html) {
  return /<\/html>/i.test(html);
}

// Asks for this script, past the browser's cache, which a hung request locks. A failing server may still have it.
async function findOwnScript() {
  const options = { cache: 'no-store', redirect: 'manual', headers: { Accept: 'text/javascript' } };
  const response = await fetch(location.href, options).catch(() => undefined);
  const isNotFound = [404, 410].includes(response?.status);
  return { isNotFound, isAbsent: isNotFound || (response?.ok && isHtml(response)) };
}

// Returns a function that gives the result of work which succeeds within this time from now.
function timeLimit(ms) {
  const timeUp = new Promise((resolve) => setTimeout(resolve, ms));
  return (work) => Promise.race([work, timeUp]).catch(() => undefined);
}

// The cached response, if there is one. Reading fails where the browser grants no storage, or has damaged it.
async function fromCache(request) {
  return caches.match(request, { cacheName: CACHE_NAME, ignoreVary: true }).catch(() => undefined);
}

async function soundFromCache(url) {
  const cached = await fromCache(url);
  return (await isSound(url, cached).catch(() => false)) ? cached : undefined;
}

async function cachedHtml() {
  return (await (await fromCache(PAGE_URL))?.text().catch(() => '')) ?? '';
}

// The URLs of the hashed files that the HTML of a page, or of its head, references. They identify
// the version of the app.
function hashedFiles(html) {
  const links = Array.from(html.matchAll(/(?:href|src)="([^"]+)"/g), ([, link]) => link);
  return links.filter((link) => HASHED_NAME.test(link)).map((link) => new URL(link, PAGE_URL).href);
}

// Handles a page's question whether there is a newer version. The question is the HTML of the
// page's head; the answer is 'outdated', once the newer version is cached, or none.
async function reportNewVersion(client, head) {
  // On a slow line, the visit's update is still downloading that version.
  await updating;
  const fetched = fetchPage(PAGE_URL);
  const { response, html } = await fetched;
  const isReady = html === (await cachedHtml()) || (await update(fetched, findOwnScript()));
  const current = hashedFiles(head);
  const latest = isReady && response.ok && APP_FILE.test(html) ? hashedFiles(html) : [];
  if (latest.some((file) => !current.includes(file))) client.postMessage('outdated');
}

async function deleteOldCaches() {
  const names = await caches.keys();
  const old = names.filter((name) => name.startsWith(CACHE_PREFIX) && name !== CACHE_NAME);
  await Promise.all(old.map((name) => caches.delete(name)));
}
