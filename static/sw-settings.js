// The game's settings for the service worker. The hook in Trunk.toml joins this file and
// examples/shopping-list/offline.js into `sw.js`.

/** @type {import('../examples/shopping-list/offline.js').Settings} */
const offlineSettings = {
  cacheName: (home) => `seesaw ${home} 1`,
  mark: 'seesaw-app',
  // The game has no client-side routes, and its folder may hold other pages too.
  sharesFolder: true,
  lastingFiles: /^(manifest\.webmanifest|icons\/[^/]+|lab\.js|lab_bg\.wasm)$/,
  // Only the manifest names the icons for installing the game.
  unlinkedFiles: ['icons/icon-192.png', 'icons/icon-512.png', 'icons/maskable-512.png'],
};
Object.assign(self, { offlineSettings });
