import { expect, test } from 'vitest';
import { fail, fault, historyOf, info, ok } from '#checkers/lib/history.fixture';
import type { Connection } from '#harness/core/model/target';
import { createRandom } from '#harness/core/util/random';
import { followingPrimary, readsBehindCut } from './probes.ts';

const written = ok('write', 1, null, 10, 20);
const timedOut = info('write', 1, 10, 20);

test.each([
  ['a refused read', 'valid', [written, fail('read', null, 30, 40)]],
  ['a stale read', 'valid', [written, ok('read', null, null, 30, 40)]],
  ['a write that still arrived', 'unknown', [written, ok('read', null, 1, 30, 40)]],
  ['a write that was not acknowledged', 'unknown', [timedOut, ok('read', null, null, 30, 40)]],
  ['a read after the heal', 'unknown', [written, fail('read', null, 110, 120)]],
])('as evidence that an isolated node was asked, %s is %s', (_, validity, operations) => {
  const history = historyOf({ operations, faults: [fault('partition', ['n2'], 0, 100)] });
  expect(readsBehindCut.check(history).valid).toBe(validity);
});

test.each(['n1', 'n2', 'n3'])('clients that are replaced after each unknown outcome find the primary %s', (primary) => {
  const createClient = followingPrimary(() => ({
    invoke: ({ node }, done) =>
      done(node === primary ? { type: 'ok', output: null } : { type: 'info', error: 'timeout' }),
    close() {},
  }));
  const completions: unknown[] = [];
  for (let process = 0; process < 20; process++) {
    const connection: Partial<Connection> = { nodes: ['n1', 'n2', 'n3'], random: createRandom(process) };
    const client = createClient(connection as Connection, {});
    client.invoke({ action: 'add', input: process }, (completion) => completions.push(completion));
  }
  expect(completions).toContainEqual({ type: 'ok', output: { by: primary } });
});
