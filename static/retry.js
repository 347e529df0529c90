// Tries the downloads again that the browser makes by itself: style sheets and imported scripts. Trunk puts this script
// into `index.html`, before the first of them.

{
  const WAIT_MS = 1000;
  const RETRIES = 5;

  /**
   * Imports a module. A browser remembers that an address has failed, so each further attempt has its own fragment.
   * @param {string} url
   * @param {number} failures
   * @returns {Promise<unknown>}
   */
  const seesawImport = (url, failures = 0) =>
    import(failures ? `${url}#${Date.now()}` : url).catch(async (error) => {
      if (failures === RETRIES) throw error;
      await new Promise((resolve) => setTimeout(resolve, WAIT_MS));
      return seesawImport(url, failures + 1);
    });
  Object.assign(window, { seesawImport });

  let lostSheets = 0;

  /** @param {Event} event */
  const reloadSheet = ({ target }) => {
    if (!(target instanceof HTMLLinkElement) || target.rel !== 'stylesheet') return;
    lostSheets += 1;
    setTimeout(() => target.replaceWith(target.cloneNode()), lostSheets * WAIT_MS);
  };
  // The event for a missing file does not bubble, so it is captured.
  addEventListener('error', reloadSheet, true);

  /**
   * A first visit during an upload can leave half of the app in the browser's own cache. The service worker mends
   * that for the next visit, but an app that does not start can't install the worker.
   * @param {unknown} error
   */
  const mendCache = async (error) => {
    const isCutOff = error instanceof SyntaxError || error instanceof WebAssembly.CompileError;
    if (isCutOff) await navigator.serviceWorker?.register('sw.js');
  };
  addEventListener('error', ({ error }) => mendCache(error).catch(console.debug));
  addEventListener('unhandledrejection', ({ reason }) => mendCache(reason).catch(console.debug));
}
