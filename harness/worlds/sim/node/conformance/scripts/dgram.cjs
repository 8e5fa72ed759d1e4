const dgram = require('node:dgram');
const { once } = require('node:events');
const { promisify } = require('node:util');
const { run } = require('./cases.cjs');

const host = '127.0.0.1';
const send = (socket, ...parameters) => promisify(socket.send).call(socket, ...parameters);

/** Passes `use` an unbound socket and the port of a socket that echoes. */
const withEcho = (use) => async () => {
  const server = dgram.createSocket('udp4', (message, from) => server.send(message, from.port, from.address));
  const client = dgram.createSocket('udp4');
  await once(server.bind(0, host), 'listening');
  try {
    return await use(client, server.address().port);
  } finally {
    await Promise.all([once(server.close(), 'close'), once(client.close(), 'close')]);
  }
};

run({
  'round trip': withEcho(async (client, port) => {
    client.bind(0, host);
    const [[message, from], sent] = await Promise.all([once(client, 'message'), send(client, ['a', 'bc'], port, host)]);
    return [sent, String(message), from.address, from.family, from.size, from.port === port];
  }),
  connected: withEcho(async (client, port) => {
    await once(client.bind(0, host), 'listening');
    await promisify(client.connect).call(client, port, host);
    client.send(Buffer.from('abcdef'), 1, 3);
    return [String((await once(client, 'message'))[0]), client.remoteAddress().port === port];
  }),
  'too large': withEcho((client, port) => send(client.bind(0, host), Buffer.alloc(65_508), port, host)),
  'port in use': withEcho((client, port) => once(client.bind(port, host), 'listening')),
  'an unreferenced socket lets the process end': async () => {
    await once(dgram.createSocket('udp4').unref().bind(0, host), 'listening');
  },
});
