import { createServer } from 'node:http';

export const dependency = process.env.DEPENDENCY ?? 'http://dep';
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

export function verdict(isBug, text) {
  console.log(`${isBug ? 'BUG' : 'OK'}: ${text}`);
  process.exit(0);
}
