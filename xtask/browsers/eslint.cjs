// Holds the scripts that browsers get to `.browserslistrc`. `compat` knows the browsers' interfaces, and `es-x` the
// editions of the language. xtask names the folder of the plugins in `NODE_PATH`.

const compat = require('eslint-plugin-compat');
const es = require('eslint-plugin-es-x');
const html = require('eslint-plugin-html');

/** @type {import('eslint').Linter.Config[]} */
module.exports = [
  {
    files: ['**/*.js', '**/*.html'],
    plugins: { compat, html },
    settings: { lintAllEsApis: true, 'es-x': { aggressive: true } },
    rules: { 'compat/compat': 'error' },
  },
  // All of the browsers have ECMAScript 2022, but for two things that came with Safari 16.4.
  es.configs['flat/restrict-to-es2022'],
  { rules: { 'es-x/no-class-static-block': 'error', 'es-x/no-regexp-lookbehind-assertions': 'error' } },
  // Without types, the methods of arrays can't be told from the newer ones of iterators.
  {
    rules: Object.fromEntries(
      Object.keys(es.rules)
        .filter((rule) => rule.startsWith('no-iterator-prototype-'))
        .map((rule) => [`es-x/${rule}`, ['error', { aggressive: false }]]),
    ),
  },
  // The script that tells an older browser what the game needs must parse there.
  { files: ['static/not-loaded.js'], languageOptions: { ecmaVersion: 5, sourceType: 'script' } },
];
