/** A server on loopback stands in for each container. Its name is a loopback address too, so a failure asks no name server. */
import { once } from 'node:events';
import { createServer, get } from 'node:http';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { createAnswerLoss } from '#harness/core/faults/lost-answers';
import { createRandom } from '#harness/core/util/random';
import { createClientPorts } from './client-ports.ts';
import { reservePort } from './reserved-port.ts';

const announced = { host: '127.0.0.2', port: (await reservePort()).number };
const url = `http://${announced.host}:${announced.port}`;

async function startRun(run: string) {
  const ports = createClientPorts(run, true);
  const { hostPorts, onState } = await ports.add('n1', { image: '', ports: [announced.port] }, [announced.host]);
  const port = hostPorts.get(announced.port) as number;
  const requests: unknown[] = [];
  const server = createServer(({ headers }, response) => {
    requests.push(headers.host);
    response.end(run);
  });
  onState(true);
  await once(server.listen(port, '127.0.0.1'), 'listening');
  onTestFinished(() => {
    ports.close();
    server.close();
  });
  return { ...ports, port, onState, server, requests };
}

test.each([
  ['fetch', async () => (await fetch(url)).text()],
  ['node:http', async () => text((await once(get(url), 'response'))[0])],
])('two runs with the same names share no connection of %s', async (_, ask) => {
  const [a, b] = [await startRun('a'), await startRun('b')];
  const answers: string[] = [];
  for (const run of [a, b, b, a, a, b]) answers.push(await run.asClient('own-containers', ask));
  expect(answers.join('')).toBe('abbaab');
  expect(a.requests[0]).toBe(new URL(url).host);
});

test("a client that is confined to its run does not reach another's server", async () => {
  const [own, other] = [await startRun('own'), await startRun('other')];
  const reachOther = () => text(connect(other.port, '127.0.0.1').end('GET / HTTP/1.0\r\n\r\n'));
  await expect(own.asClient('own-containers', reachOther)).rejects.toThrow('EHOSTUNREACH');
  expect(other.requests).toEqual([]);
  expect(await own.asClient('anywhere', reachOther)).toContain('other');
});

test('a request whose answer is lost arrives once', async () => {
  const { losses, port, requests } = await startRun('a');
  const loss = createAnswerLoss({ kind: 'lost-answers', nodes: ['n1'], share: 1 }, createRandom(1), (_, action) =>
    action(),
  );
  losses.add(loss);
  await expect(fetch(`http://127.0.0.1:${port}`, { method: 'PUT' })).rejects.toMatchObject({
    cause: { code: 'ECONNRESET' },
  });
  expect(requests).toHaveLength(1);
  expect(loss.end().affected).toBe(1);
});

test('a container that is down refuses connections, although it has a relay', async () => {
  const { port, server, onState } = await startRun('a');
  onState(false);
  server.close();
  await expect(once(connect(port, '127.0.0.1'), 'connect')).rejects.toThrow('ECONNREFUSED');
});
