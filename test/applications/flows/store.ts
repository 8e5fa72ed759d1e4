/** A store with carts, for the simulator. Its argument names a bug. */
import { createServer } from 'node:http';

const [bug] = process.argv.slice(2);
const charges: number[] = [];
let carts = 0;

function answer(method: string, path: string): readonly [status: number, body: unknown] {
  if (path === '/charges') return [200, charges];
  if (path === '/carts') return [201, { id: ++carts, token: `token-of-cart-${carts}` }];
  const id = Number(/^\/carts\/(\d+)/.exec(path)?.[1]);
  if (!(id <= carts)) return [404, {}];
  if (method === 'GET') return [200, { paid: charges.includes(id) }];
  const isDeclined = id % 3 === 0;
  if (!charges.includes(id) && (!isDeclined || bug === 'charges-declined')) charges.push(id);
  else if (!isDeclined && bug === 'charges-repeats') charges.push(id);
  if (id % 5 === 0 && bug === 'twice-then-502') return [502, charges.push(id)];
  return [isDeclined ? 402 : 200, {}];
}

createServer(({ method = '', url = '' }, response) => {
  const [status, body] = answer(method, url);
  response.writeHead(status).end(JSON.stringify(body));
}).listen(8080);
