// The world's counter in the page: the element <seesaw-world>. Our server has browsers run this script
// after they have read the page, if it has a counter. Elsewhere the element stays empty.
//
// A device counts by itself, and hands its count over to a server exactly once, over a network that
// loses and repeats. `crates/world-counter/src/exchange.rs` describes how. The device's state is in IndexedDB.
// Each step is one transaction, so that all tabs are one client, and that no state is sent before it is saved.

const COUNTER = new URL('counters/world', document.baseURI);

// The matches that were counted last, so that a page that is loaded again does not count one twice.
const MOST_MATCHES = 32;

// What a node takes at once: what hands press in an hour.
const MOST_PRESSES = 180_000;

// With this many tokens the device keeps its count, and answers no slot until one of them is delivered.
const MOST_TOKENS = 8;

// The longest wait until the page subscribes again, in milliseconds.
const RETRY_MS = 10_000;

const result = (request) =>
  new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });

const newClient = () => {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  const client = Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('');
  return { client, clock: 0, p: 0, n: 0, tokens: [], matches: [] };
};

// Changes the device's state, and returns it when it is on the disk.
async function change(step) {
  const opening = indexedDB.open('seesaw counter', 1);
  opening.onupgradeneeded = () => opening.result.createObjectStore('client');
  const database = await result(opening);
  try {
    const transaction = database.transaction('client', 'readwrite', { durability: 'strict' });
    const saved = new Promise((resolve, reject) => {
      transaction.oncomplete = resolve;
      transaction.onabort = () => reject(transaction.error);
    });
    const store = transaction.objectStore('client');
    const stored = await result(store.get('state'));
    // A damaged state is as good as none.
    const state = [stored?.tokens, stored?.matches].every(Array.isArray) ? stored : newClient();
    step(state);
    store.put(state, 'state');
    await saved;
    return state;
  } finally {
    database.close();
  }
}

const amount = (p, n) => ({ p: `${p}`, n: `${n}` });

// The presses of the next hand-off.
function part(state) {
  const p = Math.min(state.p, MOST_PRESSES);
  return [p, Math.min(state.n, MOST_PRESSES - p)];
}

// The message to a node.
function viewOf(state) {
  const { client, clock, tokens } = state;
  return { client, clock, amount: amount(...part(state)), tokens };
}

// Takes the answer of a node into the state. Returns whether there is something new to send.
function merge(state, { node, next_slot: next, slot }) {
  // What the node has passed is counted there.
  const passed = slot?.number ?? next;
  const tokens = state.tokens.filter((token) => token.node !== node || token.slot.number >= passed);
  let moved = tokens.length < state.tokens.length;
  if (slot?.clock === state.clock && tokens.length < MOST_TOKENS) {
    // The node waits for the count: it becomes a token for this slot alone.
    const [p, n] = part(state);
    tokens.push({ node, slot, amount: amount(p, n) });
    state.p -= p;
    state.n -= n;
    state.clock += 1;
    moved = true;
  }
  state.tokens = tokens;
  return moved;
}

// Hands over what the device has, as far as the server takes it now.
async function handOver() {
  let state = await change(() => {});
  for (let moved = true; moved && state.p + state.n + state.tokens.length > 0; ) {
    const body = JSON.stringify(viewOf(state));
    const response = await fetch(`${COUNTER}/handoff`, { method: 'POST', body });
    if (!response.ok) return;
    const answer = await response.json();
    state = await change((latest) => {
      moved = merge(latest, answer);
    });
  }
}

// Adds what this player pressed in a match, once.
const count = (match, p, n) =>
  change((state) => {
    if (state.matches.includes(match)) return;
    state.matches = [...state.matches, match].slice(-MOST_MATCHES);
    state.p += p;
    state.n += n;
  });

// Without storage nothing is counted, and without a network it is handed over later.
const ignore = () => {};

// <seesaw-world text="… {0} …"> shows how often the world has pressed. With the attributes `match`, `p`
// and `n`, it counts this player's presses in a match.
class World extends HTMLElement {
  connectedCallback() {
    const match = this.getAttribute('match');
    if (match) {
      count(match, this.presses('p'), this.presses('n')).then(handOver).catch(ignore);
    }
    if (this.getAttribute('text')) this.subscribe();
  }

  // The language of the page has changed.
  static observedAttributes = ['text', 'text-of-one'];

  attributeChangedCallback() {
    if (this.latest) this.show(this.latest);
  }

  disconnectedCallback() {
    clearTimeout(this.retry);
    if (!this.socket) return;
    this.socket.onclose = null;
    this.socket.close();
  }

  presses(name) {
    return Number(this.getAttribute(name));
  }

  // Not with an `EventSource`: browsers open only six connections for HTTP to a server, in all tabs.
  subscribe() {
    const address = new URL(`${COUNTER}/live`);
    address.protocol = address.protocol.replace('http', 'ws');
    this.socket = new WebSocket(address);
    this.socket.onmessage = ({ data }) => this.show(JSON.parse(data));
    this.socket.onclose = () => {
      this.retry = setTimeout(() => this.subscribe(), RETRY_MS * (0.5 + Math.random() / 2));
    };
  }

  show(latest) {
    this.latest = latest;
    const presses = (BigInt(latest.p) + BigInt(latest.n)).toLocaleString(document.documentElement.lang);
    const singular = presses === '1' ? this.getAttribute('text-of-one') : null;
    this.textContent = singular ?? this.getAttribute('text').replace('{0}', presses);
  }
}

customElements.define('seesaw-world', World);

// What was counted while no server was in reach.
handOver().catch(ignore);
