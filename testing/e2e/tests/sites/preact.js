// A blog in Preact, which takes every property that begins with `on` for a listener.
// @ts-expect-error Only the bundler of the end-to-end tests has the package.
import { h, render } from 'preact';

/** @param {'a' | 'b'} id */
function link(id) {
  const onClick = () => {
    history.pushState(null, '', `/${id}/`);
    show();
  };
  return h('button', { id, onClick }, id);
}

function show() {
  const name = location.pathname === '/a/' ? 'page-tea' : 'page-coffee';
  const content = [
    link('a'),
    link('b'),
    h('seesaw-counter', { visit: true, button: false }),
    h('seesaw-counter', { button: true, unique: true }, 'Like'),
    h('seesaw-counter', { visit: true, name }),
  ];
  render(h('main', null, ...content), document.getElementById('app'));
}

addEventListener('popstate', show);
show();
