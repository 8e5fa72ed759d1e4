const http = require('node:http');
const { text } = require('node:stream/consumers');
const { gzipSync } = require('node:zlib');
const { run, serving } = require('./cases.cjs');

const routes = {
  '/echo': async (request, response) =>
    response.setHeader('content-type', request.headers['content-type']).end(await text(request)),
  '/moved': (_, response) => response.writeHead(302, { location: '/gzip' }).end(),
  '/gzip': (_, response) => response.writeHead(200, { 'content-encoding': 'gzip' }).end(gzipSync('unpacked')),
  '/never': () => {},
  '/broken': (request) => request.socket.destroy(),
};
const withServer = (use) => () =>
  serving(
    http.createServer((request, response) => routes[request.url](request, response)),
    (port) => use(`http://127.0.0.1:${port}`),
  );
const failure = (error) => [error.name, error.message, error.cause?.code];

run({
  json: withServer(async (url) => {
    const headers = new Headers({ 'content-type': 'application/json' });
    const response = await fetch(new Request(`${url}/echo`, { method: 'POST', headers, body: '{"a":1}' }));
    return [response instanceof Response, response.status, await response.json()];
  }),
  form: withServer(async (url) => {
    const body = new FormData();
    body.append('name', 'value');
    body.append('file', new Blob(['bytes']), 'a.txt');
    const form = await (await fetch(`${url}/echo`, { method: 'POST', body })).formData();
    return [form.get('name'), await form.get('file').text()];
  }),
  'redirect and gzip': withServer(async (url) => {
    const response = await fetch(`${url}/moved`);
    return [response.redirected, await response.text()];
  }),
  timeout: withServer((url) => fetch(`${url}/never`, { signal: AbortSignal.timeout(20) }).catch(failure)),
  'closed connection': withServer((url) => fetch(`${url}/broken`).catch(failure)),
  refused: async () => fetch(await withServer((url) => url)()).catch(failure),
});
