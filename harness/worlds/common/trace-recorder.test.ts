import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createRecorder } from '../../core/history/history.ts';
import type { Connection } from '../../core/model/target.ts';
import type { Completion, HistoryHeader } from '../../core/model/types.ts';
import { createSecrets } from '../../core/secrets/secrets.ts';
import type { Trace } from '../../core/trace/trace.ts';
import { defined } from '../../core/util/defined.ts';
import { type HttpActions, httpClient } from '../../service/http/client.ts';
import { createTraceRecorder, type TraceOptions } from './trace-recorder.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-'));
/** Responds with the values of the request, without their names. */
const server = createServer(async (request, response) => {
  if (request.url === '/broken') return void request.socket.destroy();
  const body = Buffer.concat(await request.toArray()).toString();
  const { authorization = '', 'x-tenant': tenant } = request.headers;
  response.setHeader('set-cookie', 'sid=c00kie-value; Path=/orders');
  response.end(JSON.stringify([authorization.slice(7), tenant, ...Object.values(JSON.parse(body || '{}'))]));
});
beforeAll(() => new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve)));
afterAll(() => {
  server.closeAllConnections();
  server.close();
  rmSync(folder, { recursive: true, force: true });
});

function start(limits?: TraceOptions['limits']) {
  const file = join(folder, 'run.trace.json.gz');
  const recorder = createRecorder({} as HistoryHeader);
  const clock = { now: 5e9 };
  const trace = createTraceRecorder(file, createSecrets(), recorder, () => clock.now, defined({ limits }));
  const connection = {
    node: 'api',
    address: () => `127.0.0.1:${(server.address() as AddressInfo).port}`,
    traceRequests: () => trace.requestsOf(0),
  } as unknown as Connection;
  const headers = { authorization: 'Bearer t0ps3cr3t', 'X-Tenant': 'acme-4711', accept: 'application/json' };
  return {
    recorder,
    clock,
    trace,
    perform(call: HttpActions[string]): Promise<Completion> {
      const invocation = { action: 'call', key: 'order-18', input: 't0ps3cr3t' };
      const index = recorder.invoke(invocation, 0, 'api', clock.now, 'main');
      const client = httpClient({ call }, { headers, timeoutMs: '1m' })(connection, {});
      return new Promise((resolve) =>
        client.invoke(invocation, (completion) => {
          recorder.complete(index, completion, clock.now);
          resolve(completion);
        }),
      );
    },
    async saved(): Promise<Trace> {
      trace.save([]);
      return JSON.parse(gunzipSync(readFileSync(file)).toString()) as Trace;
    },
  };
}

it('masks secrets wherever they reappear, but leaves the key and the completion alone', async () => {
  const { trace, perform, saved } = start();
  trace.output('api', 'accepted t0ps3cr3t for acme-4711');
  const completion = await perform(({ key, post }) =>
    post('/orders?access_token=qu3ry&key=k1', { password: 'hunter"22', key }, { 'idempotency-key': key }),
  );
  trace.output('api', 'order-18 of c00kie-value with qu3ry at /orders as application/json');
  expect(completion).toEqual({ type: 'ok', output: ['t0ps3cr3t', 'acme-4711', 'hunter"22', 'order-18'] });
  const { requests, logs, masked } = await saved();
  expect(masked).toEqual([
    { index: 0, input: '***', completion: { type: 'ok', output: ['***', '***1***', '***2***', 'order-18'] } },
  ]);
  expect(requests).toMatchObject([
    {
      operation: 0,
      to: 'api',
      method: 'POST',
      path: '/orders?access_token=***&key=k1',
      status: 200,
      body: { text: '{"password":"***","key":"order-18"}' },
      responseBody: { text: '["***","***","***","order-18"]' },
    },
  ]);
  expect(Object.fromEntries([...(requests[0]?.headers ?? []), ...(requests[0]?.responseHeaders ?? [])])).toMatchObject({
    accept: 'application/json',
    authorization: '***',
    'idempotency-key': 'order-18',
    'set-cookie': '***',
    'x-tenant': '***',
  });
  expect(logs.map(({ text }) => text)).toEqual([
    'accepted *** for ***',
    'order-18 of *** with *** at /orders as application/json',
  ]);
});

it('records a broken connection, a response that the action reads itself, and no half of a secret', async () => {
  const { perform, saved } = start();
  await perform(({ post }) => post('/broken'));
  const body = JSON.stringify({ a: `${'x'.repeat(1990)}t0ps3cr3t${'y'.repeat(9000)}` });
  await perform(async ({ send }) => (await send('/', { method: 'put', body })).json() as Promise<null>);
  const [broken, large] = (await saved()).requests;
  expect(broken).toMatchObject({ operation: 0, error: expect.stringContaining('other side closed') });
  expect(large).toMatchObject({ operation: 1, method: 'PUT', body: { length: body.length } });
  expect(large?.body?.text).toMatch(/x\*\*\*y…$/);
  expect(large?.responseBody?.text).toHaveLength(2001);
});

it('keeps the requests near a fault when it is full, and counts the others', async () => {
  const { recorder, clock, trace, saved } = start({ requests: 100_000, lines: 0 });
  recorder.fault({ nemesis: 'kill', options: {}, nodes: [], what: '', from: 1000e9, struck: [] });
  recorder.invoke({ action: 'call', input: null }, 0, 'api', 0, 'main');
  for (let second = 1; second <= 5000; second++) {
    clock.now = second * 1e9;
    trace.requestsOf(0)({ to: 'api', method: 'GET', path: '/', headers: [], body: undefined, configured: {} });
  }
  const { requests, omissions } = await saved();
  expect(requests.length).toBeLessThan(1000);
  expect(requests.filter(({ at }) => Math.abs(at - 1000e9) <= 50e9)).toHaveLength(101);
  expect(omissions.reduce((sum, { count }) => sum + count, requests.length)).toBe(5000);
});

it('writes a long trace whole, with the headers of each request', async () => {
  const { recorder, trace, saved } = start();
  recorder.invoke({ action: 'call', input: null }, 0, 'api', 0, 'main');
  const sent = Array.from({ length: 1500 }, (_, number) => ({
    to: 'api',
    method: 'GET',
    path: `/${number}/${'é🙂/'.repeat(200)}`,
    headers: [
      ['accept', 'text/plain'],
      ['x-page', String(Math.floor(number / 3))],
    ] as const,
  }));
  for (const request of sent) trace.requestsOf(0)({ ...request, body: undefined, configured: {} });
  expect(await saved()).toMatchObject({ version: 1, requests: sent, logs: [], omissions: [] });
});
