import { createServer } from 'node:http';

export const dependency = process.env.DEPENDENCY ?? 'http://dep';
export const redisUrl = process.env.REDIS_URL ?? 'redis://redis:6379';
export const listen = [Number(process.env.PORT ?? 8080), process.env.BIND ?? '0.0.0.0'];
export const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));

/** `handle` gets the method, the segments of the path, the query and the JSON body, and returns [status, JSON]. */
export function serve(handle) {
  createServer(async (request, response) => {
    const url = new URL(request.url, 'http://service');
    let text = '';
    for await (const chunk of request) text += chunk;
    const call = {
      method: request.method,
      path: url.pathname.split('/').slice(1),
      query: Object.fromEntries(url.searchParams),
    };
    const [status, answer = {}] = await (async () =>
      handle({ ...call, body: text ? JSON.parse(text) : undefined }))().catch((error) => [502, { error: `${error}` }]);
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(answer));
  }).listen(...listen);
}

/** For proofs: a dependency on loopback. `handle` gets the body, and returns a status. Resolves to the URL. */
export async function fake(handle) {
  const server = createServer(async (request, response) => {
    let text = '';
    for await (const chunk of request) text += chunk;
    response.writeHead((await handle(text)) ?? 200, { 'content-type': 'application/json' }).end('{}');
  });
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve));
  return `http://127.0.0.1:${server.address().port}`;
}

export function verdict(isBug, text) {
  console.log(`${isBug ? 'BUG' : 'OK'}: ${text}`);
  process.exit(0);
}
