// Records transcripts of the official server, which `crates/broker/tests/realm/golden.rs` replays:
//
//   npm install --prefix official peer@1.0.2
//   node record.mjs official/node_modules/peer > transcripts.txt
//
// A transcript has a line for each thing that
// happens. The clients connect, send and leave (`>`); the server answers (`<`). Nothing is recorded
// of which the moment depends on a timer, except for `expire`, which waits for the server's.

import { createRequire } from 'node:module';
import net from 'node:net';
import { resolve } from 'node:path';

const require = createRequire(`${resolve(process.argv[2])}/package.json`);
const { PeerServer } = require('peer');
const { WebSocket } = require('ws');

const SETTLE_MS = 150;
const EXPIRE_MS = 7000;

const offer = (dst, payload) => ({ type: 'OFFER', dst, payload });

// Each story is a list of steps of clients a, b and c: [client, what, details].
const stories = {
  'a client is registered': [['a', 'connect', 'id=alice&token=t']],
  'parameters are missing': [
    ['a', 'connect', 'id=alice'],
    ['b', 'connect', 'token=t'],
    ['c', 'connect', 'id=&token=t'],
  ],
  'the key is wrong': [['a', 'connect', 'key=wrong&id=alice&token=t']],
  'an id is taken': [
    ['a', 'connect', 'id=alice&token=t'],
    ['b', 'connect', 'id=alice&token=other'],
  ],
  'the server is full': [
    ['a', 'connect', 'id=alice&token=t'],
    ['b', 'connect', 'id=bob&token=t'],
    ['c', 'connect', 'id=carol&token=t'],
    ['c', 'connect', 'id=dave&token=t'],
  ],
  'an id of a hundred characters is registered': [['a', 'connect', `id=${'x'.repeat(100)}&token=t`]],
  'messages are relayed with the sender': [
    ['a', 'connect', 'id=alice&token=t'],
    ['b', 'connect', 'id=bob&token=t'],
    ['a', 'send', offer('bob', { sdp: { type: 'offer', sdp: 'v=0' }, type: 'data' })],
    ['b', 'send', { type: 'ANSWER', src: 'mallory', dst: 'alice', payload: 'x' }],
    ['a', 'send', { type: 'CANDIDATE', dst: 'bob', payload: { candidate: null }, extra: 1 }],
    ['b', 'send', { type: 'LEAVE', dst: 'alice' }],
    ['b', 'send', { type: 'EXPIRE', dst: 'alice' }],
    ['a', 'send', offer('alice', 'to itself')],
  ],
  'a payload of null is kept, and a missing one is not added': [
    ['a', 'connect', 'id=alice&token=t'],
    ['a', 'send', offer('alice', null)],
    ['a', 'send', offer('alice', undefined)],
  ],
  'messages without effect': [
    ['a', 'connect', 'id=alice&token=t'],
    ['b', 'connect', 'id=bob&token=t'],
    ['a', 'send', { type: 'HEARTBEAT' }],
    ['a', 'send', { type: 'OPEN', dst: 'bob' }],
    ['a', 'send', { type: 'ERROR', dst: 'bob' }],
    ['a', 'send', { type: 'ID-TAKEN', dst: 'bob' }],
    ['a', 'send', { type: 'UNHEARD-OF', dst: 'bob' }],
    ['a', 'send', { type: 'OFFER' }],
    ['a', 'send', { type: 'LEAVE', dst: 'nobody' }],
    ['a', 'send', offer('bob', 'the next')],
  ],
  'messages wait for their peer': [
    ['a', 'connect', 'id=alice&token=t'],
    ['a', 'send', offer('bob', 1)],
    ['a', 'send', { type: 'CANDIDATE', dst: 'bob', payload: 2 }],
    ['b', 'connect', 'id=bob&token=t'],
  ],
  'an id is free after its client left': [
    ['a', 'connect', 'id=alice&token=t'],
    ['a', 'close'],
    ['b', 'connect', 'id=alice&token=other'],
  ],
  'messages to an absent peer expire': [
    ['a', 'connect', 'id=alice&token=t'],
    ['a', 'send', offer('bob', 1)],
    ['a', 'send', offer('bob', 2)],
    ['a', 'send', offer('carol', 3)],
    ['a', 'expire'],
  ],
};

const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

async function freePort() {
  const server = net.createServer().listen(0, '127.0.0.1');
  await new Promise((resolve) => server.once('listening', resolve));
  const { port } = server.address();
  server.close();
  return port;
}

async function record(name, steps) {
  const port = await freePort();
  let http;
  PeerServer({ port, host: '127.0.0.1', concurrent_limit: 3 }, (server) => (http = server));
  await sleep(SETTLE_MS);
  console.log(`# ${name}`);
  const sockets = {};
  for (const [client, what, details] of steps) {
    if (what === 'connect') {
      const query = details.includes('key=') ? details : `key=peerjs&${details}`;
      console.log(`> ${client} connect ${query}`);
      const socket = new WebSocket(`ws://127.0.0.1:${port}/peerjs?${query}`);
      socket.onmessage = ({ data }) => console.log(`< ${client} ${data}`);
      socket.onclose = () => sockets[client] === socket && console.log(`< ${client} closed`);
      sockets[client] = socket;
      await sleep(SETTLE_MS);
    } else if (what === 'send') {
      const text = JSON.stringify(details);
      console.log(`> ${client} send ${text}`);
      sockets[client].send(text);
      await sleep(SETTLE_MS);
    } else if (what === 'close') {
      console.log(`> ${client} close`);
      const socket = sockets[client];
      delete sockets[client];
      socket.close();
      await sleep(SETTLE_MS);
    } else {
      console.log(`> ${client} expire`);
      await sleep(EXPIRE_MS);
    }
  }
  console.log();
  for (const socket of Object.values(sockets)) {
    socket.onclose = null;
    socket.onmessage = null;
    socket.close();
  }
  http.closeAllConnections();
}

for (const [name, steps] of Object.entries(stories)) {
  await record(name, steps);
}
process.exit();
