// Loads the second part of the released app; `xtask/play/src/app/split.rs` bundles this with the app's script. Unlike the
// loader that wasm-split-cli writes, it knows the file's hashed name, uses a download that the page has begun, and works
// on any file server.

const url = /** @type {HTMLScriptElement} */ (document.getElementById('second-part')).src;

/** @type {Promise<WebAssembly.Exports>} The exports of the first part, among them its memory and function table. */
const firstPart = new Promise((resolve) => {
  addEventListener('TrunkApplicationStarted', (event) => resolve(/** @type {CustomEvent} */ (event).detail.wasm));
});

/** @type {Promise<Response | undefined> | undefined} The download that `index.html` begins if its address names a game. */
let early = Reflect.get(window, 'seesawSecondPart');

/** @param {WebAssembly.Imports} imports */
async function instantiate(imports) {
  const response = (await early) ?? (await fetch(url));
  early = undefined;
  // Some file servers do not know the type, without which a browser refuses to compile during the download.
  return response.headers.get('Content-Type') === 'application/wasm'
    ? WebAssembly.instantiateStreaming(response, imports)
    : WebAssembly.instantiate(await response.arrayBuffer(), imports);
}

/**
 * Loads the part, and tells the app whether that succeeded. The app may try again.
 *
 * @param {number} callback An index into the function table.
 * @param {number} data The callback's first argument.
 */
export async function __wasm_split_load_game(callback, data) {
  const shared = await firstPart;
  const loaded = await instantiate({ __wasm_split: shared }).catch((error) => console.warn(error));
  const table = /** @type {WebAssembly.Table} */ (shared.__indirect_function_table);
  table.get(callback)(data, loaded !== undefined);
}
