/**
 * Test fixture: a shop that loses a job. Six orders overlap. The API is killed between the commit of `order-3` and the push of
 * its job, and the retry finds the order already placed.
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { createRecorder } from '../../harness/core/history/history.ts';
import type { Call, Completion, History } from '../../harness/core/model/types.ts';
import { invalid } from '../../harness/core/model/verdict.ts';
import type { LogLine, Trace, TracedRequest } from '../../harness/core/trace/trace.ts';
import type { Finding, RunResult } from '../../targets/catalogue/results.ts';
import { testOf } from '../../targets/catalogue/tests.ts';
import { asOwnTest, fixtureFinding } from '../fixtures.ts';

const ms = 1_000_000;
const services = { 'api-1': 'api', 'api-2': 'api', worker: 'worker', db: 'db', redis: 'redis' };
const [lostKey, killedAt] = ['order-3', 116.5 * ms];

/** @param extra text that the system adds to its responses, replies and log lines */
export function lostJob(extra = ''): { history: History; trace: Trace } {
  const header = { pitchpole: 2, target: 'shop', world: 'docker', seed: 1, variant: {}, schedule: [] } as const;
  const recorder = createRecorder({ ...header, nodes: Object.keys(services), concurrency: 8, workload: 'actions' });
  const requests: TracedRequest[] = [];
  const logs: LogLine[] = [{ at: -900 * ms, node: 'db', text: 'database system is ready to accept connections' }];
  let calls = 0;
  const call = (from: string, to: string, connection: number, sentAt: number, request: string, reply: string) => {
    const label = request.replace(/^(INSERT) INTO (\w+).*|^(\w+).*/, '$1$3 $2').trim();
    const protocol: Call['protocol'] = to === 'db' ? 'postgres' : 'redis';
    const ends = { sentAt, answeredAt: sentAt + ms / 4, reply: reply + extra };
    recorder.call({ id: calls++, from, to, connection, protocol, label, request, ...ends });
  };
  const send = (key: string, node: string, at: number, until: number, id: number | undefined): void => {
    const input = { sku: 'sku0' };
    const operation = recorder.invoke({ action: 'order', key, input }, requests.length, node, at, 'main');
    const error = 'UND_ERR_SOCKET: other side closed';
    const completion: Completion = id === undefined ? { type: 'info', error } : { type: 'ok', output: { id } };
    recorder.complete(operation, completion, until);
    const excerpt = (text: string) => ({ text, length: text.length });
    const responseHeaders = [['x-powered-by', `Express${extra}`] as const];
    requests.push({
      operation,
      to: node,
      at,
      endedAt: until,
      method: 'POST',
      path: '/orders',
      headers: [['idempotency-key', key]],
      body: excerpt(JSON.stringify(input)),
      ...(id === undefined
        ? { error }
        : { status: 200, responseHeaders, responseBody: excerpt(`{"id":${id}}${extra}`) }),
    });
  };

  call('worker', 'db', 20, 50 * ms, 'SELECT order_id FROM outbox LIMIT 11', 'SELECT 0');
  for (let number = 0; number < 6; number++) {
    const [key, id, at] = [`order-${number}`, number + 8, (100 + 4 * number) * ms];
    const node = key === lostKey ? 'api-1' : 'api-2';
    send(key, node, at, at + 6 * ms, key === lostKey ? undefined : id);
    call(node, 'db', number, at + 0.5 * ms, 'BEGIN', 'BEGIN');
    call(node, 'db', number, at + ms, `INSERT INTO orders (key) VALUES ($1) RETURNING id -- ${key}`, `(id=${id})`);
    call(node, 'db', number, at + 2 * ms, 'UPDATE accounts SET balance = balance - $1 -- 11', 'UPDATE 1');
    call(node, 'db', number, at + 3 * ms, 'COMMIT', 'COMMIT');
    logs.push({ at: at + 4 * ms, node, text: `05:11:22 order placed key=${key} order=${id}${extra}` });
    if (key === lostKey) continue;
    call(node, 'redis', 10, at + 5 * ms, `LPUSH jobs ${id}`, '11');
    call('worker', 'db', 20, at + 3000 * ms, `INSERT INTO shipments VALUES ($1) -- ${id}`, 'INSERT 0 1');
    logs.push({ at: at + 3001 * ms, node: 'worker', text: `05:11:25 order shipped order=${id}` });
  }
  const kill = { nemesis: 'kill', options: {}, nodes: ['api-1'], what: 'api-1', struck: [] };
  recorder.heal(recorder.fault({ ...kill, from: killedAt }), 600 * ms, []);
  recorder.event({ at: killedAt, node: 'api-1', kind: 'killed' });
  recorder.event({ at: 600 * ms, node: 'api-1', kind: 'started' });
  send(lostKey, 'api-2', 220 * ms, 224 * ms, 11);
  call('api-2', 'db', 0, 221 * ms, `SELECT id FROM orders WHERE key = $1 -- ${lostKey}`, '(id=11)');
  call('worker', 'db', 20, 222 * ms, 'SELECT order_id FROM outbox LIMIT 11', 'SELECT 0');
  logs.push({ at: 223 * ms, node: 'api-2', text: `05:11:22 order repeated key=${lostKey} order=11` });
  logs.push({ at: 2500 * ms, node: 'worker', text: 'job lookup failed for order 11' });
  const read = recorder.invoke({ action: 'shipped', input: null }, 7, 'api-1', 4000 * ms, 'final');
  call('api-1', 'db', 30, 4001 * ms, 'SELECT key FROM orders', '(key=order-2) (key=order-3) (key=order-4)');
  recorder.complete(read, { type: 'ok', output: ['order-0', 'order-1', 'order-2', 'order-4', 'order-5'] }, 4002 * ms);
  logs.sort((a, b) => a.at - b.at);
  return { history: recorder.end(4100 * ms), trace: { version: 1, services, requests, logs, omissions: [] } };
}

/** Stores the trace in `folder`, and returns the finding that refers to it. */
export function lostJobFinding(folder: string, { history, trace } = lostJob()): Finding {
  const traceFile = 'shop.trace.json.gz';
  writeFileSync(join(folder, traceFile), gzipSync(JSON.stringify(trace)));
  const because = `Lost effect: ${lostKey} was accepted at 224 ms and was still not in \`shipped\``;
  const verdicts = [invalid('shipped', [{ name: 'lost-effect', because, operations: [3, 6, 7] }], '1 violation')];
  const base = fixtureFinding({ ends: 'violation' });
  const { test, shown } = base.tests[0] as Finding['tests'][number];
  const control = { name: 'actions-kill', about: test.about, scenario: test.scenario };
  const pattern = {
    id: 'shop/actions-kill',
    title: 'Kills',
    worlds: ['docker'],
    flaws: [],
    controls: [control],
  } as const;
  return asOwnTest(
    { ...base, pattern, world: 'docker' },
    {
      test: testOf(control),
      shown: { ...(shown as RunResult), history, verdicts, anomalies: ['lost-effect'], traceFile },
      because: 'failed in 1 of 1 runs',
    },
  );
}
