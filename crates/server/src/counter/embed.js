// @ts-check
// The element <seesaw-counter>, which gives any page a live count. The server sends this script as
// `embed.js`, inside a function, so that its names do not meet those of the page.
//
//   <seesaw-counter visit></seesaw-counter>                counts this visit, and shows the page's visits
//   <seesaw-counter button unique>Like</seesaw-counter>    a button that counts once for each browser
//   <seesaw-counter name="page-1"></seesaw-counter>        shows the counter of that name
//
// A press is saved before it is sent, and is handed over to the server exactly once, as
// `docs/COUNTER.md` describes.

/** @typedef {{ clock: number, number: number }} Slot */
/** @typedef {{ node: string, slot: Slot, amount: { p: string, n: string } }} Token */
/** @typedef {{ node: string, next_slot: number, slot: Slot | null }} Answer */
/** @typedef {{ name: string, value: string, p: string, n: string }} Reading */
/**
 * What this browser has counted on one counter, and not handed over yet.
 * @typedef {object} State
 * @property {string} client
 * @property {number} clock
 * @property {number} p
 * @property {number} n
 * @property {Token[]} tokens
 * @property {true} [counted]
 * @property {boolean} [refused] The server has refused the presses. Only an element for this counter offers them again.
 */

/** The element that loaded this script. A module has no current script. */
const SCRIPT = /** @type {HTMLScriptElement | null} */ (
  document.currentScript ??
    document.querySelector('script[type="module"][data-server]') ??
    document.querySelector('script[type="module"][src*="/embed.js"]') ??
    document.querySelector('script[src*="/embed.js"]')
);

/** The server is where this script comes from, unless `data-server` names it. Its last slash may be missing. */
const SERVER = SCRIPT?.dataset?.server?.trim().replace(/([^/])(\/|\/embed\.js)?$/, '$1/') || SCRIPT?.src;

/** What a site with its own copy of this script must do. */
const NAME_THE_SERVER =
  'If this site serves its own copy of `embed.js`, name the server: <script src="…" data-server="https://seesaw.example">.';

/**
 * The limits of the server: presses of one hand-off to a public tally, tokens of one client, names of one
 * request, and bytes of a name. A query that has reached `query` characters gets no further name, because
 * proxies refuse a URL of 8 kB.
 */
const MOST = { presses: 1, tokens: 8, names: 100, bytes: 512, query: 4_000 };

/** What crawlers and link previews have in their user agent. Cubot makes phones. */
const ROBOT =
  /^(?!.*cubot).*bot\b|crawl|spider|slurp|archiver|preview|prerender|lighthouse|inspectiontool|googleother|-google|externalhit|https?:\/\//i;

/** The host names that mean the reader's own machine. */
const LOOPBACK = /^((.+\.)?localhost\.?|127(\.\d+){3}|0\.0\.0\.0|\[::1?\])$/;

/** The first and the longest pause before something is tried again, in milliseconds. */
const PAUSE = { first: 1_000, longest: 60_000 };

/** How long an element must outlast a change of the address until it counts for the new page, in milliseconds. */
const RENDERING = 1_000;

/** @param {string} path */
const atServer = (path) => new URL(path, new URL(SERVER ?? '', location.href));

/** @param {string} cause */
const report = (cause) => console.error(`seesaw-counter: ${cause}`);

/**
 * Whether this page is its author's preview, whose views and presses don't belong at a public server. The page of an
 * installed app has a local address too, and says so with `data-app`.
 */
function isPreview() {
  if (SCRIPT && isOn(SCRIPT, 'data-app')) return false;
  const { protocol, hostname } = location;
  const isLocal = protocol === 'file:' || (protocol.startsWith('http') && LOOPBACK.test(hostname));
  return isLocal && !LOOPBACK.test(atServer('.').hostname);
}

/**
 * Chromium before 103 has no signal for a timeout, and waits as long as it likes.
 * @param {URL | string} address
 * @param {RequestInit} [options]
 */
const request = (address, options) =>
  fetch(address, { ...options, signal: AbortSignal.timeout?.(PAUSE.longest) });

/**
 * Runs `action` as soon as the page is visible. A prerendered page is hidden, and so is a tab that was
 * opened in the background.
 * @param {() => void} action
 */
function whenSeen(action) {
  if (!document.hidden) action();
  else document.addEventListener('visibilitychange', () => whenSeen(action), { once: true });
}

/**
 * A text keeps its escapes if they are not UTF-8, or stand for a control character.
 * @param {string} text
 */
function decoded(text) {
  try {
    const plain = text.replace(/(%[\da-f]{2})+/gi, decodeURIComponent);
    return /\p{Cc}/u.test(plain) ? text : plain;
  } catch {
    return text;
  }
}

/**
 * The one spelling of a path and of the kept parameters of its query.
 * @param {string} text
 * @param {string[]} kept
 */
function route(text, kept) {
  const [path, query = ''] = text.split(/\?(.*)/);
  const parts = decoded(path).split('/').filter(Boolean);
  if (/^index\.(html?|php)$/.test(parts[parts.length - 1])) parts.pop();
  const all = query.replace(/\+/g, ' ').split('&').map(decoded);
  const pairs = all.filter((pair) => kept.includes(pair.split('=')[0])).sort();
  return `/${parts.join('/')}${pairs.length > 0 ? '?' : ''}${pairs.join('&')}`;
}

/**
 * The name for the visits of a page. `table/page.rs` follows the same rule.
 * @param {string} address A URL, or a path.
 * @param {string} keep The parameters that tell pages apart, and `#` if the fragment does.
 */
function pageName(address, keep) {
  const { pathname, search, hash } = new URL(address, location.href);
  const kept = keep.split(/[\s,?&=]/).filter(Boolean);
  const inner = kept.includes('#') ? route(hash.split(/#!?/)[1] ?? '', kept) : '/';
  return `page-${route(pathname + search, kept)}${inner === '/' ? '' : `#${inner}`}`;
}

/**
 * A name that the server has room for. A longer one is cut, and ends with a hash (FNV-1a) of all of it.
 * @param {string} name
 */
function shortened(name) {
  const bytes = new TextEncoder().encode(name);
  // Decoding replaces half a surrogate pair, which no URL can hold.
  if (bytes.length <= MOST.bytes) return new TextDecoder().decode(bytes);
  const hash = bytes.reduce((hash, byte) => Math.imul(hash ^ byte, 0x01000193), 0x811c9dc5) >>> 0;
  // As a part of a stream, a letter that is cut in two is left out.
  const beginning = new TextDecoder().decode(bytes.slice(0, MOST.bytes - 11), { stream: true });
  return `${beginning}…${hash.toString(16)}`;
}

/**
 * A pause that grows with the failures, and differs between pages.
 * @param {number} failures
 */
const pauseAfter = (failures) =>
  Math.min(PAUSE.first * 2 ** failures, PAUSE.longest) * (0.5 + Math.random() / 2);

/**
 * The message to a node.
 * @param {State} state
 */
function viewOf({ client, clock, p, n, tokens }) {
  const up = Math.min(p, MOST.presses);
  const amount = { p: String(up), n: String(Math.min(n, MOST.presses - up)) };
  return { client, clock, amount, tokens };
}

/**
 * Takes the answer of a node into the state. Returns whether there is something new to send.
 * @param {State} state
 * @param {Answer} answer
 */
function merge(state, { node, next_slot, slot }) {
  const before = state.tokens.length;
  const reached = slot ? slot.number : next_slot;
  state.tokens = state.tokens.filter((it) => it.node !== node || it.slot.number >= reached);
  if (!slot || slot.clock !== state.clock || state.tokens.length >= MOST.tokens) {
    return state.tokens.length < before;
  }
  const { amount } = viewOf(state);
  state.tokens.push({ node, slot, amount });
  state.p -= Number(amount.p);
  state.n -= Number(amount.n);
  state.clock += 1;
  return true;
}

/** @param {State} state */
const hasUnsent = ({ p, n, tokens }) => p + n + tokens.length > 0;

/** @returns {State} */
function newState() {
  const words = crypto.getRandomValues(new Uint32Array(4));
  const client = Array.from(words, (word) => word.toString(16).padStart(8, '0')).join('');
  return { client, clock: 0, p: 0, n: 0, tokens: [] };
}

/**
 * The database of this origin, or nothing where the browser allows none.
 * @returns {Promise<IDBDatabase | undefined>}
 */
const openDatabase = () =>
  new Promise((resolve, reject) => {
    const opening = indexedDB.open('seesaw counters', 1);
    opening.onupgradeneeded = () => opening.result.createObjectStore('clients');
    opening.onsuccess = () => resolve(opening.result);
    opening.onerror = reject;
  }).catch(() => undefined);

/** Counts on one counter. All tabs are one client, because each step is one transaction. */
class Client {
  /** @type {Map<string, Client>} */
  static all = new Map();

  /** @param {string} name */
  static of(name) {
    const client = Client.all.get(name) ?? new Client(name, openDatabase());
    Client.all.set(name, client);
    return client;
  }

  /** Sends what earlier pages could not hand over, because the reader left too soon or the server was away. */
  static async sendPending() {
    const database = await openDatabase();
    if (!database) return;
    const prefix = atServer('counters/').href;
    const ofServer = IDBKeyRange.bound(prefix, `${prefix}\uffff`);
    const store = database.transaction('clients').objectStore('clients');
    const keys = store.getAllKeys(ofServer);
    const states = store.getAll(ofServer);
    states.onsuccess = () => {
      for (const [at, state] of states.result.entries()) {
        if (!Array.isArray(state?.tokens) || state.refused || !hasUnsent(state)) continue;
        const [name] = String(keys.result[at]).slice(prefix.length).split('/');
        Client.of(decodeURIComponent(name)).send();
      }
    };
  }

  /**
   * @param {string} name
   * @param {Promise<IDBDatabase | undefined>} [database]
   */
  constructor(name, database) {
    this.name = name;
    /** The key of the state in the database. */
    this.key = atServer(`counters/${encodeURIComponent(name)}/handoff`).href;
    /** Proxies refuse or decode an escaped slash in a path, so a name with escapes goes into the query. */
    this.address = /^[\w.-]+$/.test(name) ? this.key : atServer(`handoff?${new URLSearchParams({ name })}`);
    this.database = database;
    /** @type {Client | undefined} Takes the presses that a full database refuses, under another id. */
    this.spare = database && new Client(name);
    /** The state where there is no database. It ends with the page. */
    this.unsaved = newState();
    this.sending = Promise.resolve();
    this.failures = 0;
    this.timer = 0;
  }

  /**
   * Changes the state, and returns it when it is saved.
   * @param {(state: State) => void} step
   * @returns {Promise<State>}
   */
  async change(step) {
    const database = await this.database;
    if (!database) {
      step(this.unsaved);
      return this.unsaved;
    }
    return new Promise((resolve, reject) => {
      const transaction = database.transaction('clients', 'readwrite', { durability: 'strict' });
      const reading = transaction.objectStore('clients').get(this.key);
      transaction.onabort = () => reject(transaction.error);
      reading.onsuccess = () => {
        // A damaged state is as good as none.
        const state = Array.isArray(reading.result?.tokens) ? reading.result : newState();
        step(state);
        transaction.objectStore('clients').put(state, this.key);
        transaction.oncomplete = () => resolve(state);
      };
    });
  }

  /**
   * Counts one.
   * @param {boolean} once Not if this browser has counted before.
   */
  async count(once) {
    if (isPreview()) return;
    let counts = true;
    try {
      await this.change((state) => {
        counts = !(once && state.counted);
        if (counts) state.p += 1;
        state.counted = true;
        state.refused = false;
      });
      this.showPressed(true);
      this.send();
    } catch {
      if (counts) await this.spare?.count(once);
    }
  }

  /** @param {boolean} isPressed */
  showPressed(isPressed) {
    for (const display of feed.displays) if (display.name === this.name) display.showPressed(isPressed);
  }

  /** Hands over what there is, after what is under way, and again later if something is left. */
  send() {
    if (isPreview()) return;
    this.sending = this.sending.then(async () => {
      const isDone = await this.handOver().catch(() => false);
      clearTimeout(this.timer);
      if (!isDone) this.timer = window.setTimeout(() => this.send(), pauseAfter(this.failures));
      this.failures = isDone ? 0 : this.failures + 1;
    });
  }

  /** Returns whether it is of no use to try again. */
  async handOver() {
    let state = await this.change(() => {});
    if (state.counted) this.showPressed(!state.refused);
    let hasMoved = true;
    while (hasUnsent(state)) {
      if (!hasMoved) return false;
      const body = JSON.stringify(viewOf(state));
      // The server counts a token only once, so its request may outlive the page. A press has no token before the
      // first answer, and until then only a later page can send it.
      const keepalive = state.tokens.length > 0;
      const response = await request(this.address, { method: 'POST', body, keepalive });
      if ([408, 429].includes(response.status) || response.status >= 500) return false;
      if (!response.ok) {
        const { error, most = Infinity } = await response.json().catch(() => ({}));
        report(error ?? `${this.address} answers ${response.status}. ${NAME_THE_SERVER}`);
        // A token from before the counter became a public tally would block all later presses.
        await this.change((latest) => {
          latest.tokens = latest.tokens.filter((token) => Number(token.amount.p) <= most);
          latest.refused = true;
        });
        this.showPressed(false);
        return true;
      }
      const answer = await response.json();
      if (state.tokens.length > 0) feed.refresh();
      state = await this.change((latest) => {
        hasMoved = merge(latest, answer);
        latest.refused = false;
      });
      if (state.counted) this.showPressed(true);
    }
    return true;
  }
}

/** Keeps the numbers of all elements current. It reads them over HTTP, and follows them on sockets. */
class Feed {
  /** @type {Set<Display>} */
  displays = new Set();
  /** @type {Set<string>} The names that the server does not allow. */
  refused = new Set();
  /** @type {WebSocket[]} */
  sockets = [];
  failures = 0;
  timer = 0;

  /**
   * Reads all numbers and opens the sockets anew. Elements that come together share that.
   * @param {number} pause In milliseconds.
   */
  plan(pause) {
    clearTimeout(this.timer);
    const timer = window.setTimeout(async () => {
      for (const socket of this.sockets.splice(0)) {
        socket.onclose = null;
        socket.onopen = () => socket.close();
        if (socket.readyState === WebSocket.OPEN) socket.close();
      }
      // One refused name would keep a socket from opening, so the names are read first.
      await this.read();
      if (timer === this.timer) for (const query of this.queries()) this.open(query);
    }, pause);
    this.timer = timer;
  }

  /** The names of all elements, in as few queries as the server and its proxies allow. */
  queries() {
    /** @type {URLSearchParams[]} */
    const queries = [];
    for (const name of new Set(Array.from(this.displays, (display) => display.name))) {
      if (!name || this.refused.has(name)) continue;
      const [last] = queries;
      const isFull = !last || [...last].length >= MOST.names || `${last}`.length >= MOST.query;
      if (isFull) queries.unshift(new URLSearchParams());
      queries[0].append('name', name);
    }
    return queries;
  }

  async read() {
    const complain = (/** @type {string} */ cause) => {
      if (this.failures === 0) report(cause);
    };
    const read = async (/** @type {URLSearchParams} */ query) => {
      const response = await request(atServer(`counters?${query}`));
      if (response.status === 429 || response.status >= 500) {
        complain(`the server at ${atServer('.')} answers ${response.status}, and will be asked again`);
        return;
      }
      const { counters, refused = [], error } = await response.json().catch(() => ({}));
      if (!counters) {
        const isOurs = error && response.status === 400;
        const answer = `it answers ${response.status} without counts`;
        complain(
          isOurs ? error : `${atServer('.')} is no Seesaw server with \`--store\`: ${answer}. ${NAME_THE_SERVER}`,
        );
        return;
      }
      for (const reading of counters) this.show(reading);
      for (const { name, error } of refused) {
        this.refused.add(name);
        report(error);
      }
    };
    const causes = 'Is it running, and do its `--cors-origin` and this page’s `connect-src` allow this?';
    const fail = (/** @type {Error} */ { message }) =>
      complain(`can’t read from ${atServer('.')} (${message}). ${causes} ${NAME_THE_SERVER}`);
    await Promise.all(this.queries().map((query) => read(query).catch(fail)));
  }

  /** Shows what this page has just counted, unless the sockets will. */
  refresh() {
    const isOpen = (/** @type {WebSocket} */ socket) => socket.readyState === WebSocket.OPEN;
    if (this.sockets.length === 0 || !this.sockets.every(isOpen)) this.read();
  }

  /** @param {URLSearchParams} query */
  open(query) {
    // Where no socket opens, these attempts are what updates the numbers.
    const retry = () => whenSeen(() => this.plan(pauseAfter(this.failures++)));
    try {
      const socket = new WebSocket(atServer(`live?${query}`).href.replace('http', 'ws'));
      socket.onmessage = ({ data }) => {
        this.failures = 0;
        this.show(JSON.parse(data));
      };
      socket.onclose = retry;
      this.sockets.push(socket);
    } catch {
      // Some browsers throw if the page's policy forbids the socket.
      retry();
    }
  }

  /** @param {Reading} reading */
  show(reading) {
    for (const display of this.displays) if (display.name === reading.name) display.show(reading);
  }
}

const feed = new Feed();

/** One view of a page, on one counter. It counts once, however many elements ask for that. */
class Visit {
  isCounted = false;

  /**
   * @param {string} name
   * @param {() => string} page Says which page the reader is on.
   */
  constructor(name, page) {
    const visited = page();
    this.name = name;
    this.isPresent = () => page() === visited;
  }

  /** @param {boolean} isUnique Not if this browser has counted before. */
  count(isUnique) {
    if (!this.isCounted) whenSeen(() => Client.of(this.name).count(isUnique));
    this.isCounted = true;
  }
}

/** Knows the visits of the present page. A router changes pages without loading them. */
class Visits {
  /** @type {Map<string, Visit>} By the name of the counter. */
  present = new Map();

  /**
   * @param {string} name
   * @param {() => string} page Says which page the reader is on.
   */
  of(name, page) {
    this.forgetPast();
    const visit = this.present.get(name) ?? new Visit(name, page);
    this.present.set(name, visit);
    return visit;
  }

  forgetPast() {
    for (const [name, visit] of this.present) if (!visit.isPresent()) this.present.delete(name);
  }
}

const visits = new Visits();

/** The address of the page. Its fragment is a part of it only if it looks like a router's. */
const presentAddress = () => location.href.replace(/#(?![!/]).*/, '');

/**
 * Whether a boolean attribute is set. Some frameworks write `false` into one that is not.
 * @param {Element} element
 * @param {string} flag
 */
const isOn = (element, flag) => (element.getAttribute(flag) ?? 'false') !== 'false';

/**
 * Whether an element counts only once for each browser. The attribute `once` means the same as `unique`, but Svelte
 * and Preact take a name that begins with `on` for a listener.
 * @param {Element} element
 */
const isUnique = (element) => isOn(element, 'unique') || isOn(element, 'once');

/**
 * Whether a router is still loading the page that the address names. Turbo and others say so with `aria-busy`.
 * @param {Element} element
 */
const isLoading = (element) =>
  Boolean(element.closest('[aria-busy="true"]') ?? Reflect.get(globalThis, 'navigation')?.transition);

/**
 * Counts the visits for one element. A router changes the address and the content one after the other, so for a
 * moment the element may stand under the address of a page that does not have it. Therefore an element that takes its
 * name from the address counts only when it has stayed under that address.
 */
class VisitWatcher {
  /** The counter for which the element has last seen a visit since it came into the page. */
  name = '';
  /** @type {Visit | undefined} The visit that waits because the element is from the page before. */
  inherited;
  timer = 0;

  /** @param {HTMLElement} element */
  constructor(element) {
    this.element = element;
  }

  /** @param {string} shown The counter that the element shows now. */
  follow(shown) {
    const { element, inherited } = this;
    const name = element.isConnected && isOn(element, 'visit') ? shown : '';
    if (name === this.name) return;
    const hasStayed = Boolean(name && this.name);
    // The reader has already moved on, and the element has outlasted the whole visit.
    if (hasStayed && !isLoading(element)) inherited?.count(isUnique(element));
    clearTimeout(this.timer);
    this.inherited = undefined;
    this.name = name;
    if (!name || ROBOT.test(navigator.userAgent)) return;
    if (element.matches('[name], [path]')) {
      visits.of(name, presentAddress).count(isUnique(element));
      return;
    }
    const keep = element.getAttribute('keep') ?? '';
    const visit = visits.of(name, () => pageName(location.href, keep));
    if (hasStayed) this.inherited = visit;
    this.countAfter(hasStayed ? RENDERING : 0, visit);
  }

  /**
   * @param {number} pause In milliseconds.
   * @param {Visit} visit
   */
  countAfter(pause, visit) {
    this.timer = window.setTimeout(() => {
      if (this.inherited && isLoading(this.element)) this.countAfter(pause, visit);
      else visit.count(isUnique(this.element));
    }, pause);
  }
}

/** Draws one element and counts for it. Pages style its parts `button`, `pressed` and `count`. */
class Display {
  number = document.createElement('span');
  /** @type {HTMLButtonElement | undefined} */
  button;
  /** The counter that is shown. */
  name = '';
  /** The name and the attributes that the content was made for. */
  drawn = '';
  /** P + N of the reading that is shown. It only grows, so a late response has less. */
  total = 0n;

  /** @param {HTMLElement} element */
  constructor(element) {
    this.element = element;
    this.visits = new VisitWatcher(element);
    this.root = element.attachShadow({ mode: 'open' });
    this.number.part.add('count');
  }

  /** Follows the attributes, the page's address, and whether the element is in the page. */
  update() {
    const { element } = this;
    // Frameworks set one attribute after the other, and only the result counts.
    queueMicrotask(() => this.visits.follow(this.name));
    if (element.isConnected !== feed.displays.has(this)) feed.plan(0);
    if (!element.isConnected) {
      feed.displays.delete(this);
      return;
    }
    feed.displays.add(this);
    this.name = this.wantedName();
    const wanted = [this.name, isOn(element, 'button'), isUnique(element)].join();
    if (wanted !== this.drawn) this.draw();
    this.drawn = wanted;
  }

  /** Empty if the attributes name no counter. */
  wantedName() {
    const [name, path, keep] = ['name', 'path', 'keep'].map((it) => this.element.getAttribute(it));
    const ending = isOn(this.element, 'button') ? '.likes' : '';
    try {
      return shortened(name?.trim() ?? pageName(path || location.href, keep ?? '') + ending);
    } catch {
      report(`\`${path}\` is neither a path nor a URL`);
      return '';
    }
  }

  draw() {
    this.total = 0n;
    this.number.textContent = '';
    this.element.removeAttribute('value');
    this.element.removeAttribute('pressed');
    feed.plan(0);
    const content = [document.createElement('slot'), ' ', this.number];
    this.button = undefined;
    if (this.name && isOn(this.element, 'button')) {
      this.button = Object.assign(document.createElement('button'), { type: 'button' });
      this.button.part.add('button');
      this.button.append(...content);
      this.button.onclick = () => {
        followAddress();
        Client.of(this.name).count(isUnique(this.element));
      };
      this.showPressed(false);
      // This reads whether it is pressed, and sends what an earlier page could not hand over.
      Client.of(this.name).send();
    }
    this.root.replaceChildren(...(this.button ? [this.button] : content));
    this.reportSharedName();
  }

  /** Views and likes need a counter each, which only `path` gives them. */
  reportSharedName() {
    const others = [...feed.displays].filter((other) => other !== this && other.name === this.name);
    const mixes = (/** @type {Display} */ views, /** @type {Display} */ likes) =>
      isOn(views.element, 'visit') && Boolean(likes.button) && isUnique(likes.element);
    if (others.some((other) => mixes(this, other) || mixes(other, this))) {
      report(`views and likes share the counter \`${this.name}\`; give them a \`path\`, or a \`name\` each`);
    }
  }

  /** @param {Reading} reading */
  show({ value, p, n }) {
    if (BigInt(p) + BigInt(n) < this.total) return;
    this.total = BigInt(p) + BigInt(n);
    this.element.setAttribute('value', value);
    this.number.textContent = BigInt(value).toLocaleString();
  }

  /**
   * Shows whether this browser has used a button that counts once.
   * @param {boolean} isPressed
   */
  showPressed(isPressed) {
    if (!this.button || !isUnique(this.element)) return;
    this.element.toggleAttribute('pressed', isPressed);
    this.button.setAttribute('aria-pressed', String(isPressed));
    this.button.part.toggle('pressed', isPressed);
    // The page's own styles for the part win over this.
    this.button.style.fontWeight = isPressed ? 'bold' : '';
  }
}

/** The attributes with a text, and the boolean ones. The element itself sets `value` and `pressed`. */
const TEXTS = ['name', 'path', 'keep', 'value'];
const FLAGS = ['visit', 'button', 'unique', 'once', 'pressed'];

/** The element. Frameworks assign to any property that it has, so it has only those of its attributes. */
class Counter extends HTMLElement {
  static observedAttributes = ['name', 'path', 'keep', 'visit', 'button', 'unique', 'once'];

  #display = new Display(this);

  connectedCallback() {
    // A property that was set before this script ran hides the one that reflects.
    for (const [key, value] of Object.entries(this)) {
      if (!TEXTS.includes(key) && !FLAGS.includes(key)) continue;
      Reflect.deleteProperty(this, key);
      Reflect.set(this, key, value);
    }
    this.#display.update();
  }

  disconnectedCallback() {
    this.#display.update();
  }

  attributeChangedCallback() {
    if (feed.displays.has(this.#display)) this.#display.update();
  }
}

/**
 * Gives the element the property of an attribute.
 * @param {string} key
 */
function reflect(key) {
  const isFlag = FLAGS.includes(key);
  Object.defineProperty(Counter.prototype, key, {
    configurable: true,
    enumerable: true,
    /** @this {Counter} */
    get() {
      return isFlag ? isOn(this, key) : (this.getAttribute(key) ?? '');
    },
    /**
     * @this {Counter}
     * @param {unknown} value A template's `visit=""` arrives as the empty text.
     */
    set(value) {
      const isSet = isFlag ? value === '' || (value && value !== 'false') : (value ?? null) !== null;
      if (isSet) this.setAttribute(key, isFlag ? '' : String(value));
      else this.removeAttribute(key);
    },
  });
}

function followAddress() {
  visits.forgetPast();
  for (const display of feed.displays) display.update();
}

/** Calls `followAddress` whenever the address changes without a load. */
function watchAddress() {
  addEventListener('popstate', followAddress);
  const navigation = Reflect.get(globalThis, 'navigation');
  if (navigation?.currentEntry) {
    navigation.addEventListener('currententrychange', followAddress);
    return;
  }
  // Without the Navigation API, no event says that a script has changed the address.
  for (const method of /** @type {const} */ (['pushState', 'replaceState'])) {
    const change = history[method];
    Reflect.set(history, method, (/** @type {Parameters<typeof change>} */ ...values) => {
      change.apply(history, values);
      followAddress();
    });
  }
}

/** Whether `SERVER` is an address from which a page can fetch. */
function hasServer() {
  try {
    return Boolean(SERVER) && atServer('.').protocol.startsWith('http');
  } catch {
    return false;
  }
}

// A page may have the script twice.
if (!customElements.get('seesaw-counter')) {
  if (hasServer()) {
    [...TEXTS, ...FLAGS].forEach(reflect);
    customElements.define('seesaw-counter', Counter);
    watchAddress();
    if (isPreview()) {
      const effect = `this page is a local preview, so it counts nothing at ${atServer('.')}`;
      console.warn(`seesaw-counter: ${effect}. In an installed app, give the <script> the attribute \`data-app\`.`);
    }
    Client.sendPending();
  } else {
    report(`no \`src\` or \`data-server\` of a <script> has the server’s URL. ${NAME_THE_SERVER}`);
  }
}
