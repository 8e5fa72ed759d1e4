// Sends the request that it is given, and returns the outcome: `{ url, method, headers, body }` or `{ url, ca }`.
const { text } = require('node:stream/consumers');

// The URL `abort` gives this up.
let latest;

require('node:http')
  .createServer(async (request, response) => {
    const { url, body, ...options } = JSON.parse((await text(request)) || '{}');
    if (url === undefined) return response.end();
    if (url === 'abort') return response.end(() => latest.destroy());
    latest = require(url.split(':')[0])
      .request(url, options, async (reply) => {
        const retry = reply.headers['retry-after'];
        response.end(`${reply.statusCode} ${await text(reply)}${retry ? ` (retry after ${retry})` : ''}`);
      })
      .on('error', (error) => response.end(error.code))
      .end(body);
  })
  .listen(80);
