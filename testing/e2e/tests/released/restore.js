// Puts what was recorded of a browser into the storage of the page's origin.

/**
 * @typedef {{ version: number, store: string, rows: Record<string, Record<string, unknown>> }} Database
 * @typedef {object} Stored
 * @property {Record<string, string>} localStorage
 * @property {Record<string, string>} sessionStorage
 * @property {Record<string, Database>} indexedDB
 */

// What precedes the 32 bytes of an Ed25519 key in PKCS #8 (RFC 8410).
const PKCS8 = '302e020100300506032b657004220420';

/** @param {string} hex */
const bytes = (hex) => Uint8Array.from(hex.match(/../g) ?? [], (pair) => Number.parseInt(pair, 16));

/**
 * @param {string} name
 * @param {Database} database
 * @returns {Promise<unknown>}
 */
const fill = (name, { version, store, rows }) =>
  new Promise((resolve, reject) => {
    const opening = indexedDB.open(name, version);
    opening.onupgradeneeded = () => {
      const created = opening.result.createObjectStore(store);
      for (const [key, row] of Object.entries(rows)) created.put(row, key);
    };
    opening.onsuccess = () => resolve(opening.result.close());
    opening.onerror = () => reject(opening.error);
  });

/**
 * @param {string} json
 * @param {boolean} isCryptoKey Whether the private key is stored as over TLS, or as bytes as over plain HTTP.
 */
export async function restore(json, isCryptoKey) {
  /** @type {Stored} */
  const stored = JSON.parse(json, (_, value) => (value?.bytes ? bytes(value.bytes) : value));
  Object.assign(localStorage, stored.localStorage);
  Object.assign(sessionStorage, stored.sessionStorage);
  for (const pair of isCryptoKey ? Object.values(stored.indexedDB.seesaw.rows) : []) {
    const encoded = Uint8Array.of(...bytes(PKCS8), .../** @type {Uint8Array} */ (pair.privateKey));
    pair.privateKey = await crypto.subtle.importKey('pkcs8', encoded, 'Ed25519', false, ['sign']);
  }
  for (const [name, database] of Object.entries(stored.indexedDB)) await fill(name, database);
}
