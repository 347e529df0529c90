// A service worker that lets a page built by trunk open offline. It needs HTTPS or localhost. Put this file next to
// your `index.html`, under any name, and add these lines with that name to the page's head:
//
//     <link data-trunk rel="copy-file" href="offline.js" />
//     <script>navigator.serviceWorker?.register('./offline.js')</script>
//
// If the server responds in time, a visit gets what it would get without a worker. If the server is unreachable,
// failing or slow, the visit gets the *copy*: the page and the files that an earlier visit has cached.
//
// The *program* is the WebAssembly and the scripts that load it. A *release* is the program, and all other files that
// the page links under a hashed name. A visit first brings the copy up to date, and only then gets its page. The
// release's files can therefore always come from the copy, and the worker keeps no state between requests.

const worker = /** @type {ServiceWorkerGlobalScope} */ (/** @type {unknown} */ (self));

/** The URL of the application's folder, which is also the URL of its page. */
const HOME = worker.registration.scope;
const SCRIPT_NAME = location.pathname.replace(/.*\//, '');

/**
 * Most applications need no settings. To change one, begin this file with `self.offlineSettings = { … };`. Paths are
 * relative to the application's folder.
 * @typedef {object} Settings
 * @property {(home: string) => string} [cacheName] For taking over the cache of an earlier worker.
 * @property {string} [mark] For a page that does not name this script: text that the page always contains.
 * @property {boolean} [sharesFolder] Whether to leave other pages in the folder alone. Client-side routes then don't
 *   open offline. The worker serves only the files that trunk has named, and the `lastingFiles`.
 * @property {RegExp} [lastingFiles] Paths without a hash that stay in the copy from one release to the next.
 * @property {string[]} [unlinkedFiles] Paths to cache with each release, as if the page linked them.
 */

/** @type {Settings} */
const SETTINGS = Reflect.get(self, 'offlineSettings') ?? {};

/** The cache that holds the copy. Visitors would lose their copies if this name changed. */
const CACHE = SETTINGS.cacheName?.(HOME) ?? `offline ${HOME}`;
/** Text by which an installed worker recognises any version of its script on the server. It must not change. */
const SCRIPT_MARK = SETTINGS.mark ?? 'only this worker has these words';
/** Text that tells the application's page from the page of another application. */
const PAGE_MARK = SETTINGS.mark ?? SCRIPT_NAME;
/** Text in the auto-reload script that `trunk serve` adds to a page. */
const TRUNK_SERVE_MARK = '.well-known/trunk/ws';

/** How long a visitor waits for the server before getting the copy. */
const VISIT_TIMEOUT_MS = 2_000;
/** How long a request in the background waits for its response to begin. */
const BACKGROUND_TIMEOUT_MS = 20_000;

const HASHED = /-[0-9a-f]{8,16}(_bg)?\.\w+$/;
const SCRIPT_OR_STYLE = /\.(css|js)$/;
/** Matches a tag that links a file, and captures the link. Workers have no HTML parser. */
const LINK_TAG = /<(?:img|link|script)\b[^>]*?\s(?:href|src)=["']?([^"'\s>]+)[^>]*/gi;
/** The kinds of requests that load a part of a page, as opposed to the application's data. */
const FILE_DESTINATIONS = ['font', 'image', 'manifest', 'script', 'style'];

/**
 * @typedef {object} Page
 * @property {Response} response Its body is still unread.
 * @property {string} html Empty if the response is not HTML.
 */

/**
 * @typedef {object} Link
 * @property {string} url
 * @property {boolean} isProgram
 */

worker.addEventListener('install', (event) => {
  worker.skipWaiting();
  // The first visit has loaded its files without this worker.
  const updating = fetchHome().then((page) => update(event, page));
  inBackground(event, updating);
});

worker.addEventListener('activate', (event) => {
  event.waitUntil(worker.clients.claim());
});

worker.addEventListener('message', (event) => {
  inBackground(event, offerRelease(event));
});

worker.addEventListener('fetch', (event) => {
  const { method, mode, destination, url } = event.request;
  if (method !== 'GET' || !url.startsWith(HOME)) {
    return;
  }
  const path = pathOf(url);
  const isVisit = mode === 'navigate';
  if (isVisit && handlesVisit(path)) {
    event.respondWith(respondToVisit(event, path));
  } else if (!isVisit && handlesFile(path, destination)) {
    event.respondWith(respondWithFile(event));
  }
});

// ---- Responding to the browser ----

/**
 * Whether the application's page may be at this path. Any path without a file extension may be a client-side route.
 * @param {string} path
 */
function handlesVisit(path) {
  const hasExtension = /\.\w+$/.test(path);
  return SETTINGS.sharesFolder ? path === '' : !hasExtension;
}

/**
 * Whether a request may be for one of the application's files.
 * @param {string} path
 * @param {RequestDestination} destination
 */
function handlesFile(path, destination) {
  if (SETTINGS.sharesFolder) {
    const isNamedByTrunk = path.includes('/') ? path.startsWith('snippets/') : HASHED.test(path);
    return isNamedByTrunk || isLasting(HOME + path);
  }
  return FILE_DESTINATIONS.includes(destination) || path.endsWith('.wasm');
}

/**
 * Responds with the server's page if that page and its release arrive in time, and otherwise with the copy's page.
 * @param {FetchEvent} event
 * @param {string} path
 * @returns {Promise<Response>}
 */
async function respondToVisit(event, path) {
  const known = await copiedPage();
  // A date alone does not reveal a rollback, or two uploads within a second.
  const cache = known?.response.headers.has('ETag') ? 'no-cache' : 'reload';
  const controller = new AbortController();
  const arriving = fetch(event.request, { cache, signal: controller.signal }).then(readPage);

  // If the visit's own request is aborted below, a second request updates the copy for the next visit.
  const home = path === '' ? arriving.catch(fetchHome) : fetchHome();
  const preparing = prepareCopy(event, home, known?.html ?? '');
  inBackground(event, preparing);

  const isUsable = await isUsableInTime(arriving, preparing, path);
  // The copy is read again, because it may have been replaced or deleted meanwhile.
  const copy = isUsable ? undefined : await copiedPage();
  if (!copy) {
    const page = await arriving;
    return page.response;
  }
  // A request that hangs would block the next visit's request for the same URL.
  controller.abort();
  return new Response(withBase(copy.html, path), copy.response);
}

/**
 * Waits for the server's page and for its release, with one timeout for both. Returns whether to show that page.
 * @param {Promise<Page>} arriving
 * @param {Promise<void>} preparing
 * @param {string} path
 */
async function isUsableInTime(arriving, preparing, path) {
  const timeout = startTimeout();
  if (!(await succeedsBefore(timeout, arriving))) {
    return false;
  }
  const page = await arriving;
  const hasFailed = isFailure(page.response);
  const isOtherPage = !hasFailed && !isApplication(page);
  if (isOtherPage && path !== '') {
    return true;
  }
  // Pages without a release wait too. If they belong to another site, this worker must withdraw first.
  const isPrepared = await succeedsBefore(timeout, preparing);
  return isOtherPage || (isPrepared && !hasFailed);
}

/**
 * Responds with a file. The release's files come from the copy, and all others from the server if it responds in time.
 * @param {FetchEvent} event
 * @returns {Promise<Response>}
 */
async function respondWithFile(event) {
  const [url] = event.request.url.split('#');
  const copy = await fromCopy(url);
  if (!copy) {
    const response = await fetchUncopied(event.request);
    const belongsInCopy = !SETTINGS.sharesFolder || isLasting(url);
    if (belongsInCopy && (await fromCopy(HOME))) {
      inBackground(event, keep(url, wholeFile(url, response.clone())));
    }
    // Marking a response drops its status, and the URL to which it was redirected.
    const isPlainFile = response.status === 200 && !response.redirected;
    return isPlainFile ? withoutMemoryCache(response) : response;
  }

  const isCurrent = (await isOfRelease(url)) && !(await isBrokenWasm(url, copy));
  if (isCurrent) {
    return withoutMemoryCache(copy);
  }

  const arriving = download(url);
  inBackground(event, keep(url, arriving));
  if (!(await succeedsBefore(startTimeout(), arriving))) {
    return withoutMemoryCache(copy);
  }
  const file = await arriving;
  if (file) {
    return withoutMemoryCache(file.clone());
  }
  // The server no longer has the file, but a tab that runs the previous release still needs its hashed files.
  return HASHED.test(url) ? withoutMemoryCache(copy) : fetch(event.request, { cache: 'no-cache' });
}

/**
 * Replies to an open page if the server has another release, once that release has arrived. The page's message is the
 * HTML of its head.
 * @param {ExtendableMessageEvent} event
 */
async function offerRelease(event) {
  const running = releaseOf(event.data);
  const page = await fetchHome();
  const isUpToDate = releaseOf(page.html).every((url) => running.includes(url));
  if (isUpToDate) {
    return;
  }
  const hasArrived = await update(event, page);
  if (hasArrived) {
    event.source?.postMessage('outdated');
  }
}

// ---- Keeping the copy ----

/**
 * Updates the copy for a visit, and returns as soon as the server's page can take its files from the copy.
 * @param {FetchEvent} event
 * @param {Promise<Page>} home
 * @param {string} knownHtml The copy's page at the start of the visit.
 */
async function prepareCopy(event, home, knownHtml) {
  const release = releaseOf(knownHtml);
  const isAllHashed = release.length > 0 && release.every((url) => HASHED.test(url));
  if (!isAllHashed) {
    await update(event, await home);
    return;
  }

  // With hashed names, the same page means the same release, so most visits need only one round trip. That round trip
  // also checks the scripts and styles, which an earlier visit may have cached in the middle of their upload.
  const code = release.filter((url) => SCRIPT_OR_STYLE.test(url));
  const checking = refresh(code, VISIT_TIMEOUT_MS);
  const page = await home;
  if (page.html === knownHtml) {
    await checking;
    // Checking the whole release right away would slow down the page's start.
    const checkingAll = startTimeout().then(() => refresh(release, BACKGROUND_TIMEOUT_MS));
    inBackground(event, checkingAll);
  } else {
    await update(event, page);
  }
}

/**
 * Makes the copy follow the page that the server has at `HOME`. Rejects if the server is unreachable or failing.
 * @param {ExtendableEvent} event
 * @param {Page} page
 * @returns {Promise<boolean>} Whether the server has a release that can start.
 */
async function update(event, page) {
  if (await isAnotherSite(page)) {
    await worker.registration.unregister();
    await caches.delete(CACHE);
    return false;
  }
  if (page.html.includes(TRUNK_SERVE_MARK)) {
    await caches.delete(CACHE);
    return true;
  }
  if (!isApplication(page)) {
    return false;
  }

  const files = await downloadAll(releaseOf(page.html));
  const lacksProgram = linksOf(page.html).some((link) => link.isProgram && !files.has(link.url));
  if (lacksProgram) {
    return false;
  }
  try {
    await store(event, page, files);
  } catch (error) {
    // The storage is full or forbidden, so the page loads its release from the server.
    console.info(error);
    await deleteConflictingCopy(files);
  }
  return true;
}

/**
 * Makes a release the copy. The page is stored last, so the copy never has a page without its program.
 * @param {ExtendableEvent} event
 * @param {Page} page
 * @param {Map<string, Response>} files
 */
async function store(event, page, files) {
  const cache = await caches.open(CACHE);
  const previous = await copiedPage();
  const writes = Array.from(files, ([url, file]) => cache.put(url, file.clone()));
  await Promise.all(writes);
  await cache.put(HOME, new Response(page.html, { headers: page.response.headers }));
  if (page.html === previous?.html) {
    return;
  }

  const linked = linksOf(page.html).map((link) => link.url);
  const unlinked = (SETTINGS.unlinkedFiles ?? []).map((path) => HOME + path);
  const others = new Set([...linked, ...unlinked].filter((url) => !files.has(url)));
  // Another tab may still be loading the previous release.
  const needed = [HOME, ...linked, ...releaseOf(previous?.html ?? '')];
  for (const { url } of await cache.keys()) {
    if (isLasting(url)) {
      others.add(url);
    } else if (!needed.includes(url)) {
      await cache.delete(url);
    }
  }
  // The timeout keeps a link that hangs from delaying the worker's installation.
  const refreshing = refresh([...others], BACKGROUND_TIMEOUT_MS);
  inBackground(event, succeedsBefore(startTimeout(), refreshing));
}

/**
 * Deletes the copy if it has other contents under the name of one of these files. The new page would otherwise get a
 * part of the old program.
 * @param {Map<string, Response>} files A release that could not be stored.
 */
async function deleteConflictingCopy(files) {
  for (const [url, file] of files) {
    const copy = await fromCopy(url);
    const isDifferent = copy && (await copy.text()) !== (await file.text());
    if (isDifferent) {
      await caches.delete(CACHE);
      return;
    }
  }
}

/**
 * Downloads files into the copy. A file that fails to arrive stays as it was.
 * @param {string[]} urls
 * @param {number} timeoutMs
 */
async function refresh(urls, timeoutMs) {
  const writes = urls.map((url) => keep(url, download(url, timeoutMs)).catch(console.info));
  await Promise.all(writes);
}

/**
 * Adds one file to the copy, unless the copy has been deleted.
 * @param {string} url
 * @param {Promise<Response | undefined>} arriving
 */
async function keep(url, arriving) {
  const file = await arriving;
  if (file && (await caches.has(CACHE))) {
    const cache = await caches.open(CACHE);
    await cache.put(url, file.clone());
  }
}

/**
 * Whether a file in the copy is part of a release.
 * @param {string} url
 */
async function isOfRelease(url) {
  if (SETTINGS.sharesFolder && HASHED.test(url)) {
    // No other hashed files are cached then, so the page need not be read for each of them.
    return true;
  }
  const page = await copiedPage();
  return releaseOf(page?.html ?? '').includes(url);
}

/** The copy's page, if there is a copy. */
async function copiedPage() {
  const response = await fromCopy(HOME);
  return response && readPage(response).catch(() => undefined);
}

/**
 * A file from the copy. A browser that forbids storage has no copy.
 * @param {string} url
 */
function fromCopy(url) {
  return caches.match(url, { cacheName: CACHE, ignoreVary: true }).catch(() => undefined);
}

// ---- Asking the server ----

/** Fetches the application's page. It bypasses the HTTP cache, where a request that hangs would block a visit. */
async function fetchHome() {
  const response = await fetchWithin(BACKGROUND_TIMEOUT_MS, HOME, { cache: 'no-store' });
  return readPage(response);
}

/**
 * Fetches a file that the copy lacks. If the server is unreachable, the HTTP cache may still have the file, as it would
 * without this worker.
 * @param {Request} request
 */
function fetchUncopied(request) {
  return fetch(request, { cache: 'no-cache' }).catch(() => fetch(request));
}

/**
 * Whether another site has taken over the address, as opposed to a login page, an outage or an unfinished upload.
 * @param {Page} page What the server has at `HOME`.
 */
async function isAnotherSite(page) {
  const isOwnPage = isApplication(page) && page.html.includes(PAGE_MARK);
  const mayBeUploading = page.response.status === 404;
  if (isOwnPage || mayBeUploading) {
    return false;
  }
  const script = await fetchWithin(BACKGROUND_TIMEOUT_MS, location.href, {
    cache: 'no-store',
    redirect: 'manual',
    headers: { Accept: 'text/javascript' },
  });
  if (!script.ok) {
    return script.status === 404 || script.status === 410;
  }
  if (isHtml(script)) {
    // The server has one page for every URL. A login page does that too, but has no WebAssembly.
    return isApplication(page);
  }
  const source = await script.text();
  return !source.includes(SCRIPT_MARK);
}

/**
 * Downloads files in parallel, and returns those that the server has, by URL.
 * @param {string[]} urls
 * @returns {Promise<Map<string, Response>>}
 */
async function downloadAll(urls) {
  const responses = await Promise.all(urls.map((url) => download(url)));
  const files = new Map();
  for (const [index, response] of responses.entries()) {
    if (response) {
      files.set(urls[index], response);
    }
  }
  return files;
}

/**
 * Downloads a file, if the server has it. Rejects if the server is unreachable or failing.
 * @param {string} url
 * @param {number} timeoutMs
 */
async function download(url, timeoutMs = BACKGROUND_TIMEOUT_MS) {
  const response = await fetchWithin(timeoutMs, url, { cache: 'no-cache' });
  return wholeFile(url, response);
}

/**
 * Like `readFile`, but downloads the file again if the response may be a remnant of an upload. The HTTP cache can hold
 * half a file with the date of the whole file, and only an ETag tells the two apart.
 * @param {string} url
 * @param {Response} response
 */
async function wholeFile(url, response) {
  const file = await readFile(url, response);
  const hasOnlyDate = response.headers.has('Last-Modified') && !response.headers.has('ETag');
  const isBroken = !file && url.endsWith('.wasm');
  const mayBeCutOff = isBroken || (hasOnlyDate && SCRIPT_OR_STYLE.test(url));
  if (!response.ok || !mayBeCutOff) {
    return file;
  }
  const reloaded = await fetchWithin(BACKGROUND_TIMEOUT_MS, url, { cache: 'reload' });
  return readFile(url, reloaded);
}

/**
 * Fetches a URL, and gives up if the response does not begin in time. A browser opens only six connections to a server,
 * so requests that hang would block the page's own requests.
 * @param {number} timeoutMs
 * @param {string} url
 * @param {RequestInit} options
 */
async function fetchWithin(timeoutMs, url, options) {
  const controller = new AbortController();
  const timer = setTimeout(() => controller.abort(), timeoutMs);
  try {
    return await fetch(url, { ...options, signal: controller.signal });
  } finally {
    clearTimeout(timer);
  }
}

// ---- Reading responses ----

/**
 * Reads a page's HTML. Any other body may be a long download, and is left alone.
 * @param {Response} response
 * @returns {Promise<Page>}
 */
async function readPage(response) {
  const html = isHtml(response) ? await response.clone().text() : '';
  return { response, html };
}

/**
 * Waits for a response's last byte, and returns the response if it is a usable file. Rejects if the server is failing.
 * @param {string} url
 * @param {Response} response
 */
async function readFile(url, response) {
  await response.clone().arrayBuffer();
  if (isFailure(response)) {
    throw new Error(`${url} has status ${response.status}`);
  }
  // Some servers send their page in place of a missing file.
  const isMissing = !response.ok || isHtml(response);
  if (isMissing || (await isBrokenWasm(url, response))) {
    return undefined;
  }
  return response;
}

/**
 * Whether a file should be WebAssembly, but is not valid.
 * @param {string} url
 * @param {Response} response
 */
async function isBrokenWasm(url, response) {
  if (!url.endsWith('.wasm')) {
    return false;
  }
  const bytes = await response.clone().arrayBuffer();
  return !WebAssembly.validate(bytes);
}

/**
 * Whether the server is failing or overloaded. Any other status is an answer that the visitor should see.
 * @param {Response} response
 */
function isFailure(response) {
  return response.status >= 500 || response.status === 429;
}

/** @param {Response} response */
function isHtml(response) {
  const type = response.headers.get('Content-Type') ?? '';
  return type.startsWith('text/html');
}

/**
 * Whether a page loads WebAssembly, which login pages and error pages don't.
 * @param {Page} page
 */
function isApplication(page) {
  return page.response.ok && page.html.includes('.wasm');
}

/**
 * Marks a file so that the tab's next visit asks this worker again. Chromium would otherwise reuse it from memory.
 * @param {Response} file
 */
function withoutMemoryCache(file) {
  const headers = new Headers(file.headers);
  headers.set('Cache-Control', 'no-cache');
  return new Response(file.body, { headers });
}

// ---- Links ----

/**
 * The URLs of a page's release.
 * @param {string} html
 */
function releaseOf(html) {
  const links = linksOf(html).filter((link) => link.isProgram || HASHED.test(link.url));
  return [...new Set(links.map((link) => link.url))];
}

/**
 * A page's links to files below `HOME`.
 * @param {string} html
 * @returns {Link[]}
 */
function linksOf(html) {
  const uncommented = html.replace(/<!--.*?-->/gs, '');
  // Trunk writes a slash in an attribute as `&#x2F;`.
  const unescaped = uncommented.replace(/&#(x?\w+);/g, (_, code) => String.fromCharCode(Number(`0${code}`)));
  const links = [];
  for (const [tag, link] of unescaped.matchAll(LINK_TAG)) {
    const isAbsolute = /^(\w+:|\/\/)/.test(link);
    const url = isAbsolute ? link : new URL(link, HOME).href;
    const isProgram = /\bmodulepreload\b|\.wasm\b/.test(tag);
    if (url.startsWith(HOME) && url !== HOME) {
      links.push({ url, isProgram });
    }
  }
  return links;
}

/**
 * Makes a page's relative links start at `HOME`, even if the page is shown at a route such as `lists/7`.
 * @param {string} html
 * @param {string} path
 */
function withBase(html, path) {
  const isNested = path.includes('/');
  const hasAbsoluteBase = /<base\s[^>]*href=["']?(\/|http)/i.test(html);
  if (!isNested || hasAbsoluteBase) {
    return html;
  }
  return html.replace(/<(base|link|script)\b/i, (firstTag) => `<base href="${HOME}">${firstTag}`);
}

/**
 * A URL's path below `HOME`, without a final `index.html`. The path of the application's page is empty.
 * @param {string} url
 */
function pathOf(url) {
  const [address] = url.split(/[?#]/);
  return address.replace(/\/index\.html$/, '/').slice(HOME.length);
}

/**
 * Whether this is one of the files without a hash, which stay in the copy from one release to the next.
 * @param {string} url
 */
function isLasting(url) {
  return SETTINGS.lastingFiles?.test(pathOf(url)) ?? false;
}

// ---- Waiting ----

/**
 * Resolves when a visitor has waited long enough.
 * @returns {Promise<void>}
 */
function startTimeout() {
  return new Promise((resolve) => setTimeout(resolve, VISIT_TIMEOUT_MS));
}

/**
 * Whether the work succeeds before the timeout. Work that is late continues.
 * @param {Promise<void>} timeout
 * @param {Promise<unknown>} work
 */
function succeedsBefore(timeout, work) {
  const succeeded = work.then(() => true).catch(() => false);
  const timedOut = timeout.then(() => false);
  return Promise.race([succeeded, timedOut]);
}

/**
 * Keeps the worker alive until the work is done. Failures are normal without a network, so they are only logged.
 * @param {ExtendableEvent} event
 * @param {Promise<unknown>} work
 */
function inBackground(event, work) {
  event.waitUntil(work.catch(console.info));
}
