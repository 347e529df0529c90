// Says why the app does not appear, in place of "Loading…". Trunk puts this script into `index.html`. It is
// ECMAScript 5, because it is for browsers that understand no other script of the page.
// biome-ignore-all lint/complexity/useArrowFunction: ECMAScript 5 has none
// biome-ignore-all lint/style/useTemplate: ECMAScript 5 has none

(function () {
  // An error may be that of a script which a messenger's browser has added. The app then still appears.
  var PATIENCE_MS = 3000;

  var BROWSERS = 'Chrome 94, Firefox 102, Safari 16, iOS 16';

  var SERVE_COMMAND = 'python3 -m http.server --directory dist';

  /** @type {Record<string, {old: string, off: string, failed: string, file: string}>} */
  var TEXTS = {
    en: {
      old: 'This browser can’t run the game. It needs WebAssembly, and one of these or a newer one: ',
      off:
        'WebAssembly is switched off, and the game needs it. On an iPhone, iPad or Mac the likely cause is ' +
        'Lockdown Mode: turn it off for this site. Elsewhere, check the browser’s security settings.',
      failed: 'The game could not be loaded. Load the page again, or try another browser.',
      file: 'These files need a web server. In the project’s folder, run this and open http://localhost:8000: ',
    },
    es: {
      old: 'Este navegador no puede ejecutar el juego. Hace falta WebAssembly y uno de estos o uno más nuevo: ',
      off:
        'WebAssembly está desactivado y el juego lo necesita. En un iPhone, iPad o Mac la causa probable es el ' +
        'modo de aislamiento: desactívalo para este sitio. Si no, revisa los ajustes de seguridad del navegador.',
      failed: 'No se pudo cargar el juego. Vuelve a cargar la página o prueba con otro navegador.',
      file: 'Estos archivos necesitan un servidor web. En la carpeta del proyecto, ejecuta esto y abre http://localhost:8000: ',
    },
    de: {
      old: 'In diesem Browser läuft das Spiel nicht. Es braucht WebAssembly und einen von diesen oder einen neueren: ',
      off:
        'WebAssembly ist ausgeschaltet, und das Spiel braucht es. Auf iPhone, iPad oder Mac liegt das meist am ' +
        'Blockierungsmodus: Schalte ihn für diese Seite aus. Prüfe sonst die Sicherheitseinstellungen des Browsers.',
      failed: 'Das Spiel konnte nicht geladen werden. Lade die Seite neu oder versuche einen anderen Browser.',
      file: 'Diese Dateien brauchen einen Webserver. Führe im Projektordner dies aus und öffne http://localhost:8000: ',
    },
  };

  var preferred = (navigator.language || '').slice(0, 2);
  var language = TEXTS[preferred] ? preferred : 'en';

  // `Object.hasOwn` came shortly before the oldest supported versions. Browsers between the two do not know the
  // policy's permission for WebAssembly, and refuse even an empty module.
  function isSupported() {
    try {
      new WebAssembly.Instance(new WebAssembly.Module(new Uint8Array([0, 97, 115, 109, 1, 0, 0, 0])));
      return 'hasOwn' in Object;
    } catch (_refused) {
      return false;
    }
  }

  // Every browser that has `Object.hasOwn` was made with WebAssembly, so only a setting can have removed it.
  var isSwitchedOff = 'hasOwn' in Object && !window.WebAssembly;

  /** @param {string} text */
  function say(text) {
    var waiting = document.querySelector('[data-page=shell] .waiting');
    if (!waiting) return;
    waiting.setAttribute('lang', language);
    waiting.textContent = text;
    document.documentElement.setAttribute('data-shell', 'short');
  }

  if (location.protocol === 'file:') {
    addEventListener('DOMContentLoaded', function () {
      say(TEXTS[language].file + SERVE_COMMAND);
    });
    return;
  }
  if (!isSupported()) {
    addEventListener('DOMContentLoaded', function () {
      say(isSwitchedOff ? TEXTS[language].off : TEXTS[language].old + BROWSERS + '.');
    });
    return;
  }
  ['error', 'unhandledrejection'].forEach(function (kind) {
    // The event for a missing file does not bubble, so it is captured.
    addEventListener(kind, setTimeout.bind(window, say, PATIENCE_MS, TEXTS[language].failed), true);
  });
})();
