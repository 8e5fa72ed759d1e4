/** The application that the examples of the guides on flows and stubs expect, for the simulator. Its argument names a bug. */
import { createServer, type IncomingMessage } from 'node:http';

const [bug] = process.argv.slice(2);
const accounts: string[] = [];
const photoForm = '<form method="post" action="/photos"><input name="title"><input type="file" name="photo"></form>';

/** Sends the request twice, as after a lost reply, and then looks the charge up. */
async function charge(order: string): Promise<Response> {
  const headers = { 'content-type': 'application/json', ...(bug === 'no-key' ? {} : { 'idempotency-key': order }) };
  const send = () =>
    fetch('http://pay.example/v1/charges', { method: 'POST', headers, body: JSON.stringify({ order }) });
  await (await send()).text();
  const { id } = (await (await send()).json()) as { id: string };
  return fetch(`http://pay.example/v1/charges/${id}`);
}

async function answer({ url, headers }: IncomingMessage, body: string): Promise<[status: number, body: unknown]> {
  if (url === '/orders') return [201, await (await charge(JSON.parse(body).key)).json()];
  if (url === '/photos/new') return [200, photoForm];
  if (url === '/photos') return [/filename="cat.png".*pixels/s.test(body) ? 201 : 400, ''];
  if (url === '/accounts') return [201, accounts.push(JSON.parse(body).name)];
  if (url === '/products') return [201, { id: 7 }];
  if (url === '/sessions') {
    const id = accounts.indexOf(JSON.parse(body).name);
    return [id < 0 ? 401 : 201, { id, token: `token-of-account-${id}` }];
  }
  const owner = /^\/accounts\/(\d+)\/orders$/.exec(url ?? '')?.[1];
  if (headers.authorization !== `Bearer token-of-account-${owner}`) return [403, ''];
  return [JSON.parse(body).product === 7 ? 201 : 404, {}];
}

createServer(async (request, response) => {
  const [status, body] = await answer(request, Buffer.concat(await request.toArray()).toString());
  response.writeHead(status).end(typeof body === 'string' ? body : JSON.stringify(body));
}).listen(8080);
