const { once } = require('node:events');
const http = require('node:http');
const net = require('node:net');
const { text } = require('node:stream/consumers');
const { eventsOf, run, serving } = require('./cases.cjs');

const host = '127.0.0.1';
const echo = (options = {}) => http.createServer(options, (request, response) => request.pipe(response));
const send = (options, body) =>
  new Promise((resolve, reject) =>
    http
      .request({ host, ...options }, resolve)
      .on('error', reject)
      .end(body),
  );
/** Sends raw bytes, and returns all that arrives until the server closes the connection. */
const exchange = async (port, bytes) => {
  const socket = net.connect(port, host);
  socket.write(bytes);
  return (await text(socket)).replace(/Date: \w{3}, \d\d \w{3} \d{4} [\d:]{8} GMT/, 'Date: NOW');
};
const impatient = { connectionsCheckingInterval: 10, headersTimeout: 20, requestTimeout: 40 };

run({
  'bytes of a response': () =>
    serving(
      http.createServer((_, response) => response.setHeader('X-Own', '1').end('hi')),
      (port) => exchange(port, 'GET / HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n'),
    ),
  'a request gets another prototype, as in Express': () =>
    serving(
      http.createServer((request, response) => {
        const keys = () => Reflect.ownKeys(request).map(String).join();
        const before = keys();
        Object.setPrototypeOf(request, Object.create(http.IncomingMessage.prototype, { own: { value: 1 } }));
        response.end(`${request.own} ${keys() === before}`);
      }),
      async (port) => text(await send({ port })),
    ),
  'own date': () =>
    serving(
      http.createServer((_, response) => response.writeHead(200, { date: 'never' }).end()),
      async (port) => (await send({ port })).resume().rawHeaders,
    ),
  'date is now': () =>
    serving(
      echo(),
      async (port) => Math.abs(Date.parse((await send({ port })).resume().headers.date) - Date.now()) < 60_000,
    ),
  'large body': () =>
    serving(echo(), async (port) => (await text(await send({ port, method: 'POST' }, 'x'.repeat(1_000_000)))).length),
  'default agent reuses connections': () =>
    serving(echo(), async (port) => {
      await text(await send({ port }));
      await new Promise(setImmediate);
      return (await send({ port })).resume().req.reusedSocket;
    }),
  'agent queues requests': () =>
    serving(echo(), async (port, server) => {
      let connections = 0;
      server.on('connection', () => connections++);
      const agent = new http.Agent({ keepAlive: true, maxSockets: 1 });
      const post = async (body) => text(await send({ port, agent, method: 'POST' }, body));
      return [await Promise.all(['a', 'b', 'c'].map(post)), connections];
    }),
  'client timeout': () =>
    serving(http.createServer(), (port) => {
      const request = http.get({ host, port, timeout: 10 }).on('timeout', () => request.destroy());
      return eventsOf(request, ['timeout', 'error']);
    }),
  'hang up': () =>
    serving(
      http.createServer((request) => request.socket.destroy()),
      (port) => send({ port }),
    ),
  'keep-alive timeout': () =>
    serving(echo({ keepAliveTimeout: 1 }), (port) => exchange(port, 'GET / HTTP/1.1\r\nHost: a\r\n\r\n')),
  'headers timeout': () => serving(echo(impatient), (port) => exchange(port, 'GET / HTTP/1.1\r\nHo')),
  'request timeout': () =>
    serving(http.createServer(impatient), (port) =>
      exchange(port, 'POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\nabc'),
    ),
  'a slow handler is not a slow request': () =>
    serving(
      http.createServer({ ...impatient, headersTimeout: 300, requestTimeout: 300 }, (_, response) =>
        setTimeout(() => response.end(), 400),
      ),
      async (port) => (await send({ port })).resume().statusCode,
    ),
  'bad request': () => serving(echo(), (port) => exchange(port, 'nonsense\r\n\r\n')),
  upgrade: () => {
    const accept = 'HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n';
    const server = http.createServer().on('upgrade', (_, socket) => socket.write(accept) && socket.pipe(socket));
    return serving(server, async (port) => {
      const request = http.get({ host, port, headers: { Connection: 'Upgrade', Upgrade: 'echo' } });
      const [, socket] = await once(request, 'upgrade');
      return text(socket.end('raw'));
    });
  },
});
