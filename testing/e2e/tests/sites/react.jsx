// A blog in React, whose router keeps the layout. Strict mode mounts everything twice.
import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { BrowserRouter, Link, useLocation } from 'react-router';

function Blog() {
  const isTea = useLocation().pathname === '/a/';
  return (
    <main>
      <Link id="a" to="/a/">Tea</Link>
      <Link id="b" to="/b/">Coffee</Link>
      <seesaw-counter visit button={false} name={undefined} />
      <seesaw-counter button unique>Like</seesaw-counter>
      <seesaw-counter name={isTea ? 'page-tea' : 'page-coffee'} visit />
      {isTea && <seesaw-counter visit="" name="page-tea" />}
    </main>
  );
}

createRoot(document.getElementById('app')).render(
  <StrictMode><BrowserRouter><Blog /></BrowserRouter></StrictMode>,
);
