// Lists the key of each charge.
import { createServer } from 'node:http';

const keys = [];
createServer(({ method, url }, response) => {
  if (method === 'POST' && url.startsWith('/charges/')) keys.push(url.slice('/charges/'.length));
  response.end(JSON.stringify(method === 'POST' ? true : keys));
}).listen(8081);
