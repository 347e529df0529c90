// A service worker that opens a page of trunk without a network. It needs HTTPS or localhost. Copy it beside your
// `index.html`, and add these lines there:
//
//     <link data-trunk rel="copy-file" href="offline.js" />
//     <script>navigator.serviceWorker?.register('./offline.js')</script>
//
// - A release is the page with the files that its HTML names. It replaces the cached release only when all of them have
//   arrived and are sound. A visit waits two seconds for that, and otherwise gets the cached release, also at a route.
// - Other styles, scripts, fonts and images are cached when a later visit loads them.
// - The worker withdraws when another site has taken its address.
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
 *
 * @typedef {{response: Response, html: string}} Page
 */
const worker = /** @type {Scope} */ (/** @type {unknown} */ (self));

// How long a visitor waits for the network before the cache answers.
const PATIENCE_MS = 2_000;

// The address of the page, and of the folder with its files.
const HOME = worker.registration.scope;
const CACHE = `offline ${HOME}`;
const OWN_NAME = location.pathname.replace(/.*\//, '');

// Trunk gives such a name to a file that never changes.
const HASHED = /-[0-9a-f]{8,16}(_bg)?\.\w+$/;
const CODE = /\.(css|m?js|wasm)($|\?)/;
const PAGE_END = /<\/html>/i;
const FILE_KINDS = ['font', 'image', 'manifest', 'script', 'style'];

// If the last page came from the cache, its files do not wait for the network again.
let isPageFromCache = false;

// Each visit ends the downloads of the visit before, which may hang.
let downloads = new AbortController();

worker.addEventListener('install', (event) => {
  worker.skipWaiting();
  event.waitUntil(update(fetchPage(HOME), findOwnScript()));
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
  const [inTime, script] = [timeLimit(), findOwnScript()];
  const visited = fetchPage(event.request);
  const home = address === HOME ? visited : fetchPage(HOME);
  const updated = update(home, script);
  event.waitUntil(updated);
  const needsCache = async () => {
    if (/\.\w+$/.test(address) && address !== `${HOME}index.html`) return false;
    const { response, html = '' } = (await inTime(visited)) ?? {};
    if (response && response.status < 500 && response.status !== 429) {
      const mayBeOurs = response.ok && isHtml(response) && (html.includes('.wasm') || !PAGE_END.test(html));
      const isMissing = address === HOME && response.status === 404;
      if (!(mayBeOurs || isMissing) || (await inTime(updated))) return false;
    }
    // The delays and errors of a server without this script are those of another site.
    return (await inTime(home))?.html.includes(OWN_NAME) || !(await inTime(script))?.isAbsent;
  };
  const stored = (await needsCache()) ? await cached(HOME) : undefined;
  isPageFromCache = stored !== undefined;
  if (!stored) return (await visited).response;
  const html = await stored.text();
  // At a route, relative links must still begin at the folder.
  const needsBase = new URL('.', address).href !== HOME && !/<base\s[^>]*href=["']?(\/|http)/i.test(html);
  const body = needsBase ? html.replace(/<(base|link|script)\b/i, `<base href="${HOME}">$&`) : html;
  return new Response(body, { headers: stored.headers });
}

/** @param {WorkerEvent} event */
async function file(event) {
  const { url } = event.request;
  const html = await (await cached(HOME))?.text();
  if (!html) return fetch(event.request);
  const stored = await ifSound(await cached(url), url, html);
  // Chromium would use its copy in the tab's memory again, even after this worker has mended the file.
  const headers = { ...Object.fromEntries(stored?.headers ?? []), 'cache-control': 'no-cache' };
  if (stored && (isPageFromCache || HASHED.test(url))) return new Response(stored.body, { headers });
  const fetched = fetch(event.request, { cache: 'no-cache' });
  const sound = fetched.then((response) => ifSound(response.clone(), url, html));
  // The storage may be full, and the page gets its file all the same.
  event.waitUntil(sound.then(async (copy) => copy && (await caches.open(CACHE)).put(url, copy)).catch(() => {}));
  return stored && !(await timeLimit()(sound)) ? stored : fetched;
}

/**
 * Caches the server's release, or withdraws. Returns false if the server has no whole page to show.
 * @param {Promise<Page>} home
 * @param {ReturnType<typeof findOwnScript>} script
 */
async function update(home, script) {
  downloads.abort();
  downloads = new AbortController();
  const { signal } = downloads;
  try {
    const { response, html } = await home;
    if (!response.ok) return false;
    const isApplication = html.includes('.wasm') && !response.redirected;
    if (!html.includes(OWN_NAME) && (await script).isAbsent) {
      // A network's login page takes the place of this script too. But it is no application, and finds every file.
      const isAnotherSite = isApplication || (await script).isNotFound;
      if (isAnotherSite) await Promise.all([worker.registration.unregister(), caches.delete(CACHE)]);
      return true;
    }
    if (html.includes('.well-known/trunk/ws')) return await caches.delete(CACHE).then(() => true);
    const previous = (await (await cached(HOME))?.text()) ?? '';
    if (PAGE_END.test(previous) && !PAGE_END.test(html)) throw new Error('the page does not end with </html>');
    if (!isApplication) return true;
    const files = await Promise.all(filesOf(html).map((link) => download(link, html, signal)));
    // If the storage is full, the release comes from the network.
    await store(files.flat(), { response, html }, previous).catch(console.info);
    return true;
  } catch (reason) {
    console.info('The cached release stays:', reason);
    return false;
  }
}

/**
 * Returns the file if the cache needs it. Fails without a sound copy, but not for a dead link to a picture or the like.
 * @param {{url: string, integrity?: string}} link
 * @param {string} html
 * @param {AbortSignal} signal
 */
async function download({ url, integrity }, html, signal) {
  const stored = HASHED.test(url) && (await ifSound(await cached(url), url, html));
  if (stored) {
    // A part of a file can look sound. With a range, the server tells the length before compression.
    const head = await fetch(url, { method: 'HEAD', cache: 'no-store', headers: { Range: 'bytes=0-' }, signal });
    const length = head.ok && !isHtml(head) ? Number(head.headers.get('Content-Length')) : 0;
    if (length <= (await stored.blob()).size) return [];
  }
  /** @param {RequestCache} cache */
  const get = async (cache) => ifSound(await fetch(url, { cache, integrity, signal }), url, html);
  // The browser's own cache may hold a part too, with the same date as the whole file.
  const response = (!stored && (await get('no-cache').catch(() => undefined))) || (await get('reload'));
  if (!response && (CODE.test(url) || HASHED.test(url))) throw new Error(`${url} has not arrived whole`);
  return response ? [{ url, response }] : [];
}

/**
 * @param {{url: string, response: Response}[]} files
 * @param {Page} page
 * @param {string} previous The cached page. Its files stay, because another tab may still be loading them.
 */
async function store(files, { response, html }, previous) {
  const cache = await caches.open(CACHE);
  await Promise.all(files.map((it) => cache.put(it.url, it.response)));
  if (html === previous) return;
  await cache.put(HOME, new Response(html, { headers: response.headers }));
  const needed = [HOME, ...filesOf(html + previous).map(({ url }) => url)];
  for (const { url } of await cache.keys()) if (!needed.includes(url)) await cache.delete(url);
}

/**
 * Returns the response once it has arrived, unless it is an error, a page in place of the file, or visibly cut off.
 * @param {Response | undefined} response
 * @param {string} url
 * @param {string} html
 */
async function ifSound(response, url, html) {
  if (!response?.ok || isHtml(response)) return undefined;
  const bytes = await response.clone().arrayBuffer();
  if (url.endsWith('.wasm')) return WebAssembly.validate(bytes) ? response : undefined;
  // The script that loads the WebAssembly ends with its default export, and the library's script with `open`.
  const loader = html.match(/\bfrom\s*["'][^"']*?([^"'/]+)\.js["'][^<]*\/\1_bg\.wasm/)?.[1];
  const last = url.endsWith(`/${loader}.js`) ? 'default' : /\/seesaw-yew-\w+\/js\/keys\.js$/.test(url) && 'open';
  const end = new RegExp(`\\bexport\\b[^;]*\\b${last}\\b[^;}]*[;}]`);
  return !last || end.test(new TextDecoder().decode(bytes)) ? response : undefined;
}

/** Asks for this script, past the browser's cache, which a hung request locks. A failing server may still have it. */
async function findOwnScript() {
  const headers = { Accept: 'text/javascript' };
  const answer = await fetch(location.href, { cache: 'no-store', redirect: 'manual', headers }).catch(() => undefined);
  const isNotFound = answer?.status === 404 || answer?.status === 410;
  return { isNotFound, isAbsent: isNotFound || (answer?.ok && isHtml(answer)) };
}

/** @param {RequestInfo} request */
async function fetchPage(request) {
  const response = await fetch(request, { cache: 'reload' });
  return { response, html: isHtml(response) ? await response.clone().text() : '' };
}

/** @returns {<T>(work: Promise<T>) => Promise<T | undefined>} Gives the result of work that succeeds in time. */
function timeLimit() {
  const timeUp = new Promise((resolve) => setTimeout(resolve, PATIENCE_MS));
  return (work) => Promise.race([work, timeUp]).catch(() => undefined);
}

/** @param {string} url */
const cached = (url) => caches.match(url, { cacheName: CACHE, ignoreVary: true }).catch(() => undefined);

/** @param {Response} response */
const isHtml = (response) => response.headers.get('Content-Type')?.startsWith('text/html');

/** @param {string} html */
function filesOf(html) {
  const plain = html.replace(/<!--.*?-->/gs, '').replace(/&#(x?\w+);/g, (_, code) => String.fromCharCode(+`0${code}`));
  const tags = plain.matchAll(/<(?:img|link|script)\b[^>]*?\s(?:href|src)=["']?([^"'\s>]+)[^>]*/gi);
  const hash = /\sintegrity=["']?([^"'\s]+)/;
  const links = Array.from(tags, ([tag, link]) => ({ url: new URL(link, HOME).href, integrity: tag.match(hash)?.[1] }));
  return links.filter(({ url }) => url.startsWith(HOME) && url !== HOME);
}
