const { AsyncLocalStorage } = require('node:async_hooks');
const { once } = require('node:events');
const net = require('node:net');
const { text } = require('node:stream/consumers');
const { attempt, eventsOf, run, serving } = require('./cases.cjs');

const host = '127.0.0.1';
const all = ['connect', 'ready', 'end', 'finish', 'error', 'timeout'];
const echo = () => net.createServer((socket) => socket.pipe(socket));
const silent = () => net.createServer((socket) => socket.on('error', () => {}).resume());
const closedPort = () => serving(net.createServer(), (port) => port);

run({
  'order of events': () => serving(echo(), (port) => eventsOf(net.connect(port, host).end('a').resume(), all)),
  encodings: () =>
    serving(echo(), (port) => {
      const socket = net.connect(port, host);
      socket.write('é');
      socket.write('6869', 'hex');
      socket.write('ab', 'latin1');
      return text(socket.end(Buffer.from('!')));
    }),
  addresses: () =>
    serving(silent(), async (port, server) => {
      const socket = net.connect(port, host);
      const before = [socket.pending, socket.connecting, socket.readyState];
      const [[peer]] = await Promise.all([once(server, 'connection'), once(socket, 'connect')]);
      const ports = [socket.remotePort === port, peer.remotePort === socket.localPort];
      const names = [socket.remoteAddress, socket.remoteFamily, socket.localAddress, peer.remoteAddress];
      socket.destroy();
      return [before, ports, names, server.address().family];
    }),
  refused: async () => once(net.connect(await closedPort(), host), 'connect'),
  'port in use': () => serving(silent(), (port) => once(net.createServer().listen(port, host), 'listening')),
  'half open': () => {
    const answer = (socket) => socket.resume().on('end', () => setTimeout(() => socket.end('late'), 5));
    return serving(net.createServer({ allowHalfOpen: true }, answer), (port) => text(net.connect(port, host).end('a')));
  },
  reset: () => {
    const server = net.createServer((socket) => socket.once('data', () => socket.resetAndDestroy()));
    return serving(server, (port) => {
      const socket = net.connect(port, host, () => socket.write('a'));
      return Promise.all([eventsOf(socket, all), attempt(() => once(socket, 'end'))]);
    });
  },
  'back-pressure': () =>
    serving(net.createServer({ pauseOnConnect: true }), async (port, server) => {
      const socket = net.connect(port, host);
      const [[peer]] = await Promise.all([once(server, 'connection'), once(socket, 'connect')]);
      const chunk = Buffer.alloc(1 << 20);
      let written = 0;
      for (let i = 0; i < 32; i++) socket.write(chunk, () => written++);
      await new Promise((resolve) => setTimeout(resolve, 20));
      const isBlocked = written < 32;
      let received = 0;
      peer.on('data', (bytes) => (received += bytes.length)).resume();
      await once(socket, 'drain');
      await once(socket.end().resume(), 'close');
      return [isBlocked, written, received, socket.bytesWritten];
    }),
  'idle timeout': () =>
    serving(silent(), (port) => {
      const socket = net.connect(port, host, () => socket.setTimeout(10, () => socket.destroy()));
      return eventsOf(socket, all);
    }),
  'invalid timeout': () => new net.Socket().setTimeout(-1),
  signal: () =>
    serving(silent(), (port) => {
      const controller = new AbortController();
      const socket = net.connect({ port, host, signal: controller.signal }, () => controller.abort());
      return eventsOf(socket, all);
    }),
  'own lookup': () =>
    serving(silent(), (port) => {
      const lookup = (_name, _options, done) => done(null, [{ address: host, family: 4 }]);
      return eventsOf(net.connect({ port, host: 'service', lookup }).end().resume(), ['lookup', 'connect', 'error']);
    }),
  reconnect: () =>
    serving(echo(), async (port) => {
      const socket = net.connect(port, host);
      await once(socket.end('a').resume(), 'close');
      return String(await once(socket.connect(port, host).end('b'), 'data'));
    }),
  'own buffer': () =>
    serving(echo(), async (port) => {
      const parts = [];
      const callback = (length, buffer) => parts.push(buffer.toString('utf8', 0, length));
      await once(net.connect({ port, host, onread: { buffer: Buffer.alloc(3), callback } }).end('abcdefgh'), 'close');
      return parts.join('');
    }),
  'async context': () =>
    serving(echo(), (port) => {
      const storage = new AsyncLocalStorage();
      const socket = storage.run('outer', () => net.connect(port, host).end('a'));
      return new Promise((resolve) => socket.on('data', () => resolve(storage.getStore())));
    }),
  'own defaults': () => {
    net.setDefaultAutoSelectFamilyAttemptTimeout(700);
    return net.getDefaultAutoSelectFamilyAttemptTimeout();
  },
  'unreferenced handles let the process end': async () => {
    const server = net.createServer((socket) => socket.unref()).listen(0, host);
    await once(server, 'listening');
    await once(net.connect(server.address().port, host).setKeepAlive(true, 1000).unref(), 'connect');
    server.unref();
  },
});
