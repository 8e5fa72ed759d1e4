// Charges a ticket once, unless two requests overlap, and then has it printed. A failure between the two calls is never repaired.
import { createServer } from 'node:http';

const paid = new Set();

createServer(async ({ method, url }, response) => {
  const tell = (address) => fetch(address, { method, body: JSON.stringify({ ticket: url }) });
  try {
    if (method === 'POST' && !paid.has(url)) {
      await tell('http://pay.example/charges');
      paid.add(url);
      await tell('http://print.example/jobs');
    }
    response.end(JSON.stringify({ paid: paid.has(url) }));
  } catch {
    response.writeHead(500).end('null');
  }
}).listen(8080);
