// The service worker, which makes the app available without a network.
//
// - The page comes from the network; from the cache only if the network fails or takes too long.
//   Otherwise one player could still run an old version, with another protocol than the others.
// - Files with a hash in their name never change and come from the cache. The texts of a language are
//   cached when a page first asks this worker for them, all other files as soon as the app was drawn.
// - The manifest and its icons come from the network, and from the cache if the network fails.
//   Browsers request them at each visit.
// - So do the files of the lab, which have no hash. They are cached when a page asks for them.
// - The worker does not handle any other request.

// Browsers keep this worker even after the file is deleted from a site. To remove the worker from the visitors'
// browsers, serve the following script as `sw.js`.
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

// The URL of the page, which is also that of the folder with all files.
const PAGE_URL = self.registration.scope;

// Other apps of the same origin may have caches of their own.
const CACHE_PREFIX = `seesaw ${PAGE_URL} `;

// The number must change when the layout of the cache changes.
const CACHE_NAME = `${CACHE_PREFIX}1`;

// The form in which trunk names such files. The server has the same rule.
const HASHED_NAME = /-[0-9a-f]{8,16}(_bg)?\.[a-z0-9]+$/;

// The texts of a language, which are cached when a page first asks for them.
const TEXTS = /\.txt$/;

// Browsers identify an installed app by these URLs, so they contain no hash.
const MANIFEST_URL = `${PAGE_URL}manifest.webmanifest`;
const MANIFEST_OR_ICON = /\/(manifest\.webmanifest|icons\/[^/]+)$/;

const LAB_URLS = [`${PAGE_URL}lab.js`, `${PAGE_URL}lab_bg.wasm`];

self.addEventListener('install', (event) => {
  // A new worker may take over open pages at once, because all state is in the cache.
  self.skipWaiting();
  event.waitUntil(fetchFresh(PAGE_URL).then(cacheVersion));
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

// The server's page if it arrives in time, else the cached one.
async function pageResponse(event) {
  const fetched = fetchFresh(event.request);
  // A response that arrives too late is cached for the next visit.
  event.waitUntil(fetched.then((response) => cacheVersion(response.clone())).catch(() => {}));
  const timeout = new Promise((resolve) => setTimeout(resolve, NETWORK_TIMEOUT_MS));
  const inTime = await Promise.race([fetched, timeout]).catch(() => undefined);
  return inTime ?? (await fromCache(PAGE_URL)) ?? fetched;
}

// A file with a hash in its name. The texts of a language are cached when they are first needed.
async function cacheFirst(request) {
  const cached = await fromCache(request);
  if (cached) return cached;
  const response = await fetch(request);
  return TEXTS.test(request.url) ? keep(request.url, response) : response;
}

// Caches a file that only some pages need. Storage may be full, and the page gets the file all the same.
async function keep(url, response) {
  const copy = response.ok && response.clone();
  if (copy) await caches.open(CACHE_NAME).then((cache) => cache.put(url, copy)).catch(() => {});
  return response;
}

async function networkFirst(request, onResponse) {
  return fetchFresh(request).then(onResponse).catch(() => fromCache(request));
}

// The cached response, if there is one. Reading fails where the browser grants no storage, or has damaged it.
async function fromCache(request) {
  return caches.open(CACHE_NAME).then((cache) => cache.match(request)).catch(() => undefined);
}

// Fetches with revalidation. A server error counts as a network failure, and so does the refusal of an
// address that has sent too much.
async function fetchFresh(request) {
  const response = await fetch(request, { cache: 'no-cache' });
  const { status } = response;
  if (status >= 500 || status === 429) throw new Error(`the server responds with ${status}`);
  return response;
}

// Caches the version of the app to which this page belongs: the page and all files that it needs,
// or nothing if one of them can't be fetched. Pages without hashed files are ignored (the login
// page of a network), and so are redirected ones, which browsers reject as a worker's response.
async function cacheVersion(response) {
  const html = response.ok && !response.redirected ? await response.clone().text() : '';
  const files = hashedFiles(html);
  const cache = await caches.open(CACHE_NAME);
  const previous = (await (await cache.match(PAGE_URL))?.text()) ?? '';
  if (files.length === 0 || html === previous) return;
  const { icons } = await (await fetchFresh(MANIFEST_URL)).json();
  const unhashed = [MANIFEST_URL, ...icons.map(({ src }) => new URL(src, PAGE_URL).href)];
  const keys = (await cache.keys()).map(({ url }) => url);
  // Of the texts, only those of languages that were used before.
  const withoutHash = (url) => url.replace(HASHED_NAME, '');
  const used = keys.filter((url) => TEXTS.test(url)).map(withoutHash);
  const isWanted = (file) => !TEXTS.test(file) || used.includes(withoutHash(file));
  const wanted = files.filter((file) => isWanted(file) && !keys.includes(file));
  await cache.addAll([...unhashed, ...wanted]);
  await cache.put(PAGE_URL, response);
  // The files of the previous version are kept, because another tab may be loading it.
  const needed = new Set([PAGE_URL, ...LAB_URLS, ...unhashed, ...files, ...hashedFiles(previous)]);
  const unneeded = (await cache.keys()).filter(({ url }) => !needed.has(url));
  await Promise.all(unneeded.map((request) => cache.delete(request)));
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
  const response = await fetchFresh(PAGE_URL);
  // Without room for it, a reload fetches the newer version.
  await cacheVersion(response.clone()).catch(({ name }) => name === 'QuotaExceededError' || Promise.reject());
  const current = hashedFiles(head);
  const latest = response.ok ? hashedFiles(await response.text()) : [];
  if (latest.some((file) => !current.includes(file))) client.postMessage('outdated');
}

async function deleteOldCaches() {
  const names = await caches.keys();
  const old = names.filter((name) => name.startsWith(CACHE_PREFIX) && name !== CACHE_NAME);
  await Promise.all(old.map((name) => caches.delete(name)));
}
