// A service worker that opens a page of trunk without a network. It needs HTTPS or localhost. Copy it beside your
// `index.html`, and add these lines there:
//
//     <link data-trunk rel="copy-file" href="offline.js" />
//     <script>navigator.serviceWorker?.register('./offline.js')</script>
//
// - The page comes from the network, and from the cache if the network fails or hangs. So does each of its routes.
// - The files that the page's HTML names are cached together with the page. Other styles, scripts, fonts and images
//   are cached when a later visit loads them.
// - The worker leaves all other requests alone, and caches nothing of `trunk serve`.

/**
 * @typedef {object} WorkerEvent
 * @property {Request} request
 * @property {(work: Promise<unknown>) => void} waitUntil
 * @property {(response: Promise<Response>) => void} respondWith
 *
 * @typedef {object} Scope
 * @property {ServiceWorkerRegistration} registration
 * @property {() => Promise<void>} skipWaiting
 * @property {(type: string, listener: (event: WorkerEvent) => void) => void} addEventListener
 */
const worker = /** @type {Scope} */ (/** @type {unknown} */ (self));

// How long a visitor waits for the network before the cache answers.
const PATIENCE_MS = 2_000;

// The address of the page, and of the folder with its files.
const HOME = worker.registration.scope;
const CACHE = `offline ${HOME}`;

// Trunk gives such a name to a file that never changes.
const HASHED = /-[0-9a-f]{8,16}(_bg)?\.\w+$/;
const FILE_KINDS = ['font', 'image', 'manifest', 'script', 'style'];

// If the last page came from the cache, its files do not wait for the network again.
let isPageFromCache = false;

worker.addEventListener('install', (event) => {
  event.waitUntil(cachePage().then(() => worker.skipWaiting()));
});

worker.addEventListener('fetch', (event) => {
  const { method, mode, destination, url } = event.request;
  const [address] = url.split(/[?#]/);
  if (method !== 'GET' || !address.startsWith(HOME)) return;
  if (mode === 'navigate') {
    event.respondWith(page(event, address));
  } else if (FILE_KINDS.includes(destination) || address.endsWith('.wasm')) {
    event.respondWith(file(event));
  }
});

/**
 * @param {WorkerEvent} event
 * @param {string} address
 */
async function page(event, address) {
  const fetched = fetch(event.request, { cache: 'no-cache' });
  // If this fails, the cache keeps the earlier version whole, and the next visit tries again.
  event.waitUntil(fetched.then(cachePage).catch(() => {}));
  const isOtherFile = /\.\w+$/.test(address) && address !== `${HOME}index.html`;
  const stored = isOtherFile || (await inTime(fetched)) ? undefined : await cached(HOME);
  isPageFromCache = stored !== undefined;
  if (!stored) return fetched;
  const html = await stored.text();
  // At a route, relative links must still begin at the folder.
  const needsBase = new URL('.', address).href !== HOME && !/<base\s[^>]*href=["']?(\/|http)/i.test(html);
  const body = needsBase ? html.replace(/<(base|link|script)\b/i, `<base href="${HOME}">$&`) : html;
  return new Response(body, { headers: stored.headers });
}

/** @param {WorkerEvent} event */
async function file(event) {
  const { request } = event;
  const stored = await cached(request.url);
  if (stored && (isPageFromCache || HASHED.test(request.url))) return stored;
  const fetched = fetch(request);
  const kept = fetched.then(async (response) => {
    const copy = response.clone();
    if (response.ok && (await cached(HOME))) await (await caches.open(CACHE)).put(request.url, copy);
  });
  // The storage may be full, and the page gets its file all the same.
  event.waitUntil(kept.catch(() => {}));
  return stored && !(await inTime(fetched)) ? stored : fetched;
}

/**
 * Whether the server answers soon, and neither fails nor is busy.
 * @param {Promise<Response>} fetched
 * @returns {Promise<boolean>}
 */
function inTime(fetched) {
  return new Promise((resolve) => {
    setTimeout(resolve, PATIENCE_MS, false);
    fetched.then(({ status }) => resolve(status < 500 && status !== 429)).catch(() => resolve(false));
  });
}

/** @param {string} url */
function cached(url) {
  return caches.match(url, { cacheName: CACHE, ignoreVary: true }).catch(() => undefined);
}

/** Caches the files of the server's page, and then the page. */
async function cachePage() {
  const response = await fetch(HOME, { cache: 'no-cache' });
  const html = await response.clone().text();
  if (html.includes('.well-known/trunk/ws')) return void (await caches.delete(CACHE));
  if (!response.ok || !html.includes('.wasm')) throw new Error(`${HOME} is not the application's page`);
  const previous = (await (await cached(HOME))?.text()) ?? '';
  if (html === previous) return;
  const cache = await caches.open(CACHE);
  const adding = filesOf(html).map(async (url) => {
    const answer = await fetch(url, { cache: HASHED.test(url) ? 'force-cache' : 'no-cache' });
    if (answer.ok) await cache.put(url, answer);
    else if (/\.(css|js|wasm)$/.test(url)) throw new Error(`${url} has the status ${answer.status}`);
  });
  await Promise.all(adding);
  await cache.put(HOME, response);
  // Another tab may still be loading the previous version.
  const needed = [HOME, ...filesOf(html), ...filesOf(previous)];
  for (const request of await cache.keys()) {
    if (!needed.includes(request.url)) await cache.delete(request);
  }
}

/** @param {string} html */
function filesOf(html) {
  const links = html.matchAll(/<(?:img|link|script)\b[^>]*?\s(?:href|src)=["']?([^"'\s>]+)/gi);
  const urls = Array.from(links, ([, link]) => new URL(link, HOME).href);
  return urls.filter((url) => url.startsWith(HOME) && url !== HOME);
}
