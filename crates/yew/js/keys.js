// The key pairs of this browser's players. `src/shell/keys.rs` uses this script.
//
// A private key never leaves the browser, and no script can read it: it is kept in IndexedDB as a
// `CryptoKey` that can't be exported. Where the browser has no Ed25519 of its own (a page over plain
// HTTP, which gets no `crypto.subtle`, or an old browser), or can't store such a key, a WebAssembly module
// does it, and the private key is kept as bytes. Where the browser keeps nothing, the key lasts as long as
// the page.

const STORE = 'keys';

// Each room of each tab has a key of its own. The keys that were used last are kept. A page that asks for a name
// makes a key ahead, and its visitor may never join. So keys that have signed nothing are counted apart.
const MOST_KEYS = 64;

// Some browsers never answer a request to IndexedDB, such as Safari 14. The player then gets a new key.
const STORE_TIMEOUT_MS = 5_000;

// Safari gives a statement another signature each time. Two commitments that differ only in that are a contradiction,
// which costs their player its count. So a page remembers this many signatures: more than it makes in some matches.
const MOST_SIGNATURES = 1_024;

const KEY_BYTES = 32;
const STATEMENT_BYTES = 32;
const SIGNATURE_BYTES = 64;

const NAME = 'Ed25519';

// The y coordinates of the eight points of small order, as they are encoded (RFC 8032): two of them in two
// ways, and all without the bit that is the sign of x.
const SMALL_ORDER = [
  '00'.repeat(32),
  '01' + '00'.repeat(31),
  '26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05',
  'c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a',
  ...['ec', 'ed', 'ee'].map((first) => first + 'ff'.repeat(30) + '7f'),
];

const hasSmallOrder = (point) => {
  const digits = Array.from(point, (byte, at) => (at < 31 ? byte : byte & 127).toString(16).padStart(2, '0'));
  return SMALL_ORDER.includes(digits.join(''));
};

// The browser's own Ed25519.
const webCrypto = {
  generate: async () => {
    const { privateKey, publicKey } = await crypto.subtle.generateKey(NAME, false, ['sign', 'verify']);
    return { privateKey, publicKey: new Uint8Array(await crypto.subtle.exportKey('raw', publicKey)) };
  },
  sign: async (privateKey, statement) =>
    new Uint8Array(await crypto.subtle.sign(NAME, privateKey, statement)),
  // Everybody can sign for a key of small order. Chrome and Firefox accept that, and `ed25519.js` does not. If
  // an honest host accepted such a player, guests with `ed25519.js` would leave the host for passing it on.
  verify: async (publicKey, statement, signature) => {
    if (hasSmallOrder(publicKey) || hasSmallOrder(signature.subarray(0, KEY_BYTES))) return false;
    // It throws if the bytes are no key.
    const key = await crypto.subtle.importKey('raw', publicKey, NAME, true, ['verify']).catch(() => {});
    return key !== undefined && crypto.subtle.verify(NAME, key, signature, statement);
  },
};

// Resolves to the functions of the WebAssembly module. By default the module is a file beside this script.
let moduleFunctions = async () => {
  const { default: load, publicKeyOf, sign, verify } = await import('./ed25519.js');
  await load();
  return [publicKeyOf, sign, verify];
};

/**
 * Takes the module's functions from a page that has them in its own WebAssembly.
 * @param {Function[]} functions `publicKeyOf`, `sign` and `verify`
 */
export function useModule(functions) {
  moduleFunctions = async () => functions;
}

// The WebAssembly module, whose private keys are bytes.
async function loadModule() {
  const [publicKeyOf, sign, verify] = await moduleFunctions();
  const generate = () => {
    const privateKey = crypto.getRandomValues(new Uint8Array(KEY_BYTES));
    return { privateKey, publicKey: publicKeyOf(privateKey) };
  };
  return { generate, sign, verify };
}

// A new key pair, which this browser can store if possible.
async function generate() {
  const pair = await webCrypto.generate().catch(() => {});
  try {
    // Some iPhones and Firefox before 136 refuse to copy the key, and would refuse to store it.
    // eslint-disable-next-line compat/compat -- a browser without it has no Ed25519 either
    structuredClone(pair.privateKey);
    return pair;
  } catch {
    const made = loadModule().then((module) => module.generate());
    // Without the module, the browser's pair lasts as long as the page.
    return made.catch((error) => pair ?? Promise.reject(error));
  }
}

const result = (request) =>
  new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });

// Calls `use` with the stored keys.
async function withStore(use) {
  const opening = indexedDB.open('seesaw', 1);
  opening.onupgradeneeded = () => opening.result.createObjectStore(STORE);
  const database = await result(opening);
  try {
    return await use(database.transaction(STORE, 'readwrite').objectStore(STORE));
  } finally {
    database.close();
  }
}

// Keeps a pair, and drops those of its kind that were not used for the longest time.
async function keep(store, name, pair) {
  store.put({ ...pair, usedAt: Date.now() }, name);
  const [names, kept] = await Promise.all([result(store.getAllKeys()), result(store.getAll())]);
  const alike = names.map((name, at) => ({ ...kept[at], name })).filter((it) => it.isSpare === pair.isSpare);
  for (const oldest of alike.sort((a, b) => b.usedAt - a.usedAt).slice(MOST_KEYS)) store.delete(oldest.name);
}

// The pair of this name, if there is one, and else the new one. It counts as used now.
async function choose(name, fresh) {
  const stored = async (store) => {
    const pair = (await result(store.get(name))) ?? fresh;
    // Without room the pair still holds, but does not count as used now.
    await keep(store, name, pair).catch(() => {});
    return pair;
  };
  const late = new Promise((resolve) => setTimeout(resolve, STORE_TIMEOUT_MS, fresh));
  return Promise.race([withStore(stored).catch(() => fresh), late]);
}

/**
 * Makes a function that signs give the same signature whenever a statement is repeated.
 * @param {(statement: Uint8Array) => Promise<Uint8Array>} sign
 * @returns {typeof sign}
 */
function repeatable(sign) {
  const signatures = new Map();
  return async (statement) => {
    const name = statement.join();
    const signature = await sign(statement);
    if (!signatures.has(name)) signatures.set(name, signature);
    if (signatures.size > MOST_SIGNATURES) signatures.delete(signatures.keys().next().value);
    return signatures.get(name);
  };
}

/**
 * The Ed25519 that takes this private key.
 * @param {unknown} privateKey
 */
const waysOf = async (privateKey) => (ArrayBuffer.isView(privateKey) ? loadModule() : webCrypto);

/**
 * Whether a stored pair verifies its own signature. It fails if the module can't be loaded, which says nothing
 * about the pair.
 * @param {{ privateKey?: unknown, publicKey?: unknown }} pair
 */
async function isWhole({ privateKey, publicKey }) {
  const [ways, statement] = [await waysOf(privateKey), new Uint8Array(STATEMENT_BYTES)];
  try {
    return await ways.verify(publicKey, statement, await ways.sign(privateKey, statement));
  } catch {
    return false;
  }
}

// The pair that is stored under this name, or a new one: its public key, and the functions to sign and
// to verify.
async function load(name) {
  const fresh = { ...(await generate()), isSpare: true };
  const chosen = await choose(name, fresh);
  // The new pair replaces a damaged one in the store when it first signs.
  let { privateKey, publicKey, isSpare } = chosen === fresh || (await isWhole(chosen)) ? chosen : fresh;
  const ways = await waysOf(privateKey);
  const sign = async (statement) => {
    // If this fails, the pair is still stored as a spare one.
    if (isSpare) withStore((store) => keep(store, name, { privateKey, publicKey })).catch(() => {});
    isSpare = false;
    return ways.sign(privateKey, statement);
  };
  const verify = async (checks) => {
    const signatureAt = KEY_BYTES + STATEMENT_BYTES;
    const bytes = signatureAt + SIGNATURE_BYTES;
    for (let at = 0; at < checks.length; at += bytes) {
      const check = checks.subarray(at, at + bytes);
      const key = check.subarray(0, KEY_BYTES);
      const statement = check.subarray(KEY_BYTES, signatureAt);
      if (!(await ways.verify(key, statement, check.subarray(signatureAt)))) return false;
    }
    return true;
  };
  return [publicKey, repeatable(sign), verify];
}

// The pair that was opened last. A page opens it while its player types a name, and again when the player joins.
let last;

// The same as `load`. `src/shell/keys.rs` calls this, and the functions that it returns.
export const open = async (name) => {
  if (last?.name !== name) last = { name, pair: await load(name) };
  return last.pair;
};
