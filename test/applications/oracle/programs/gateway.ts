/** Forwards requests to the shop, so that network faults have a link to break. */
import { createServer, request } from 'node:http';

createServer((incoming, outgoing) => {
  const { method, url: path } = incoming;
  request({ host: 'shop', port: 8080, method, path, signal: AbortSignal.timeout(1500) }, (response) => {
    response.on('error', () => outgoing.destroy()).pipe(outgoing.writeHead(response.statusCode ?? 502));
  })
    .on('error', () => (outgoing.headersSent ? outgoing.destroy() : outgoing.writeHead(502).end()))
    .end();
}).listen(8080);
