// Streams that overlap and are answered in another order, with padding: gRPC and plain HTTP/2.
import { once } from 'node:events';
import http2 from 'node:http2';

const paddingStrategy = http2.constants.PADDING_STRATEGY_ALIGNED;
const session = http2.connect(`http://127.0.0.1:${process.argv[2]}`, { paddingStrategy });
const send = (headers, body) =>
  once(session.request(headers, { endStream: false }).end(body).resume(), 'close').catch(() => {});
const call = (method, delay, message) =>
  send(
    { ':method': 'POST', ':path': `/bank.Ledger/${method}`, 'content-type': 'application/grpc', delay },
    Buffer.from([0, 0, 0, 0, message.length, ...message]),
  );

const negative = [0x10, ...Array(9).fill(0xff), 1];
const half = [0x19, 0, 0, 0, 0, 0, 0, 0xe0, 0x3f];
await Promise.all([
  call('Book', 200, [0x0a, 2, ...Buffer.from('t1'), ...negative, ...half]),
  call('Book', 0, [0x0a, 2, ...Buffer.from('t2'), 0x22, 3, 0x08, 0xe2, 0x09]),
  call('ListEntries', 100, []),
  call('Clear', 50, []),
]);
await send({ ':method': 'PUT', ':path': '/orders/18', authorization: 'hunter2', 'idempotency-key': 'k1' }, '{"n":1}');
await send({ ':path': '/healthz' });
await send({ ':path': '/orders' });
await send({ ':method': 'POST', ':path': '/reset' }, 'x');
session.close();
