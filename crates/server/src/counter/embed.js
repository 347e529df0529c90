// @ts-check
// The element <seesaw-counter>, which gives any page a live count. The server sends this script as
// `embed.js`, inside a function, so that its names do not meet those of the page.
//
//   <seesaw-counter name="page-1"></seesaw-counter>             shows the count
//   <seesaw-counter name="page-1" visit></seesaw-counter>       also counts this visit
//   <seesaw-counter name="likes" button>Like</seesaw-counter>   a button that counts each press
//
// With `once`, a visit or a button counts one time for each browser. A press is saved before it is
// sent, and is handed over to the server exactly once, as `docs/COUNTER.md` describes.

/** @typedef {{ clock: number, number: number }} Slot */
/** @typedef {{ node: string, slot: Slot, amount: { p: string, n: string } }} Token */
/** @typedef {{ node: string, next_slot: number, slot: Slot | null }} Answer */
/**
 * What this browser has counted on one counter, and not handed over yet.
 * @typedef {{ client: string, clock: number, p: number, n: number, tokens: Token[], counted?: true }} State
 */

/** The server is where this script comes from. A module has no current script. */
const SERVER = /** @type {HTMLScriptElement} */ (
  document.currentScript ?? document.querySelector('script[src*="/embed.js"]')
).src;

/** The limits of the server: presses of one hand-off, tokens of one client, names of one socket. */
const MOST = { presses: 180_000, tokens: 8, names: 100 };

/** The first and the longest pause before something is tried again, in milliseconds. */
const PAUSE = { first: 1_000, longest: 60_000 };

/** @param {string} path */
const atServer = (path) => new URL(path, SERVER);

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

  /**
   * @param {string} name
   * @param {Promise<IDBDatabase | undefined>} [database]
   */
  constructor(name, database) {
    this.address = atServer(`counters/${encodeURIComponent(name)}/handoff`).href;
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
      const reading = transaction.objectStore('clients').get(this.address);
      transaction.onabort = () => reject(transaction.error);
      reading.onsuccess = () => {
        // A damaged state is as good as none.
        const state = Array.isArray(reading.result?.tokens) ? reading.result : newState();
        step(state);
        transaction.objectStore('clients').put(state, this.address);
        transaction.oncomplete = () => resolve(state);
      };
    });
  }

  /**
   * Counts one.
   * @param {boolean} once Not if this browser has counted before.
   */
  async count(once) {
    let counts = true;
    try {
      await this.change((state) => {
        counts = !(once && state.counted);
        if (counts) state.p += 1;
        state.counted = true;
      });
      this.send();
    } catch {
      if (counts) await this.spare?.count(once);
    }
  }

  /** Hands over what there is, after what is under way, and again later if something is left. */
  send() {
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
    let hasMoved = true;
    while (state.p + state.n + state.tokens.length > 0) {
      if (!hasMoved) return false;
      const body = JSON.stringify(viewOf(state));
      // Chromium before 103 has no such signal, and waits as long as it likes.
      const signal = AbortSignal.timeout?.(PAUSE.longest);
      const response = await fetch(this.address, { method: 'POST', body, signal });
      if ([408, 429].includes(response.status) || response.status >= 500) return false;
      if (!response.ok) {
        console.error(`seesaw-counter: ${await response.text()}`);
        return true;
      }
      const answer = await response.json();
      state = await this.change((latest) => {
        hasMoved = merge(latest, answer);
      });
    }
    return true;
  }
}

/** Follows the counters of all elements of the page, on as few sockets as the server allows. */
class Feed {
  /** @type {Set<Counter>} */
  elements = new Set();
  /** @type {Set<string>} The names that the server does not have. */
  unknown = new Set();
  /** @type {WebSocket[]} */
  sockets = [];
  failures = 0;
  timer = 0;

  /**
   * Opens the sockets anew. Elements that come together share that.
   * @param {number} pause In milliseconds.
   */
  plan(pause) {
    clearTimeout(this.timer);
    this.timer = window.setTimeout(() => {
      for (const socket of this.sockets.splice(0)) {
        socket.onclose = null;
        socket.onopen = () => socket.close();
        if (socket.readyState === WebSocket.OPEN) socket.close();
      }
      const all = new Set(Array.from(this.elements, (element) => element.name));
      const names = [...all].filter((name) => name && !this.unknown.has(name));
      while (names.length > 0) this.open(names.splice(0, MOST.names));
    }, pause);
  }

  /** @param {string[]} names */
  open(names) {
    const query = new URLSearchParams({ names: names.join() });
    const socket = new WebSocket(atServer(`live?${query}`).href.replace('http', 'ws'));
    socket.onmessage = ({ data }) => {
      const { name, value } = JSON.parse(data);
      this.failures = 0;
      for (const element of this.elements) if (element.name === name) element.show(value);
    };
    socket.onclose = async () => {
      // A socket does not say why it was refused, and one wrong name must not silence the others.
      const response = await fetch(atServer(`counters?${query}`)).catch(() => undefined);
      if (response?.status === 404) {
        const { error, name } = await response.json().catch(() => ({}));
        console.error(`seesaw-counter: ${error}`);
        this.unknown.add(name);
      }
      this.plan(pauseAfter(this.failures++));
    };
    this.sockets.push(socket);
  }
}

const feed = new Feed();

/** The element. Pages style its parts `button` and `count`. */
class Counter extends HTMLElement {
  static observedAttributes = ['name'];

  root = this.attachShadow({ mode: 'open' });
  number = document.createElement('span');
  /** The counter that the element was last set up for. */
  begun = '';

  get name() {
    return this.getAttribute('name')?.trim() ?? '';
  }

  connectedCallback() {
    feed.elements.add(this);
    feed.plan(0);
    if (this.begun !== this.name) this.begin();
  }

  disconnectedCallback() {
    feed.elements.delete(this);
    feed.plan(0);
  }

  attributeChangedCallback() {
    if (this.isConnected) this.connectedCallback();
  }

  begin() {
    const name = this.name;
    const count = () => Client.of(name).count(this.hasAttribute('once'));
    const content = [document.createElement('slot'), ' ', this.number];
    this.begun = name;
    this.number.textContent = '';
    this.number.part.add('count');
    if (this.hasAttribute('button')) {
      const button = Object.assign(document.createElement('button'), { type: 'button' });
      button.part.add('button');
      button.append(...content);
      button.onclick = count;
      this.root.replaceChildren(button);
      // An earlier page may have left presses that it could not hand over.
      Client.of(name).send();
    } else {
      this.root.replaceChildren(...content);
    }
    if (this.hasAttribute('visit')) count();
  }

  /** @param {string} value */
  show(value) {
    this.setAttribute('value', value);
    this.number.textContent = BigInt(value).toLocaleString();
  }
}

// A page may have the script twice.
if (!customElements.get('seesaw-counter')) customElements.define('seesaw-counter', Counter);
