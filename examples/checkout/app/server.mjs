// Both services of the example: each passes a request on to UPSTREAM, and retries if that fails.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const { UPSTREAM, ATTEMPTS, TIMEOUT_MS } = process.env;
const headers = { 'content-type': 'application/json' };

async function send(body) {
  try {
    const signal = AbortSignal.timeout(Number(TIMEOUT_MS));
    const response = await fetch(UPSTREAM, { method: 'POST', headers, body, signal });
    return { status: response.status, body: await response.text() };
  } catch (error) {
    return { status: 502, body: JSON.stringify({ error: error.message }) };
  }
}

async function sendWithRetries(body) {
  for (let attempt = 1; ; attempt++) {
    const answer = await send(body);
    if (answer.status < 500 || attempt >= Number(ATTEMPTS)) return answer;
    await sleep(20 * 2 ** attempt);
  }
}

createServer(async (request, response) => {
  if (request.method !== 'POST') return response.end();
  const { status, body } = await sendWithRetries(await text(request));
  response.writeHead(status, headers).end(body);
}).listen(8080);
