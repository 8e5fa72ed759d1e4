import { describe, expect, test } from 'vitest';
import { type Draft, fail, fault, historyOf, ok } from '../../checkers/lib/history.fixture.ts';
import type { Generator } from '../../harness/core/generators/generator.ts';
import type { Workload } from '../../harness/core/model/target.ts';
import type { Completion, Fault, JsonObject, WorldKind } from '../../harness/core/model/types.ts';
import { workloads } from '../index.ts';
import { drive, planOf } from './drive.fixture.ts';

type Name = keyof typeof workloads;

interface Setup {
  readonly operations?: readonly Draft[];
  readonly faults?: readonly Fault[];
  readonly world?: WorldKind;
  readonly options?: JsonObject;
  /** Requests fail until this many seconds into the final reads. */
  readonly downFor?: number;
}

const load = [ok('write', 1, null, 0, 1, { key: 'k0' }), fail('write', 1, 2, 3, { key: 'k4' })].map((draft) => ({
  ...draft,
  input: [['w', draft.key ?? '', 1]],
}));

function finalReads(name: Name, { operations = load, faults = [], world = 'process', options, downFor = 0 }: Setup) {
  const history = historyOf({ operations, faults, header: { world } });
  const plan = planOf(options, { rate: 1000, nodes: ['n1'], soFar: () => history });
  const answer = (_: unknown, __: number, at: number): Completion =>
    at < downFor * 1e9 ? { type: 'fail', error: 'no leader' } : { type: 'ok', output: null };
  const workload: Workload = workloads[name];
  return drive(workload.final?.(plan) as Generator, { count: 10_000, answer });
}

const lastAt = (name: Name, setup: Setup): number => (finalReads(name, setup).at(-1)?.at ?? 0) / 1e9;

describe.each<Name>(['register', 'lin-kv', 'append', 'set', 'txn-list-append', 'txn-rw-register'])('%s', (name) => {
  test('reads only the keys that the load used, however high the requested rate', () => {
    const keys = finalReads(name, {}).map(({ invocation: { key, input } }) => key ?? (input as string[][])[0]?.[1]);
    expect(keys).toEqual(['k0', 'k4']);
  });

  test('retries until a slow system recovers, and gives up on a dead one at the deadline', () => {
    expect(Math.floor(lastAt(name, { downFor: 4 }))).toBe(4);
    expect(Math.floor(lastAt(name, { downFor: Infinity }))).toBe(10);
    expect(Math.floor(lastAt(name, { downFor: Infinity, options: { convergeWithinMs: 3000 } }))).toBe(3);
  });
});

test('in the simulator every planned key gets five attempts', () => {
  expect(finalReads('register', { world: 'sim', downFor: Infinity })).toHaveLength((3 + 10_000 / 100) * 5);
});

test.each<Name>(['echo', 'unique-ids'])('%s polls for recovery only if a fault left the system down', (name) => {
  const failures = Array.from({ length: 30 }, (_, index) => fail('call', null, 1000 + 100 * index, 1001 + 100 * index));
  const operations = [ok('call', null, null, 0, 1), ...failures];
  const faults = [fault('partition', ['n1'], 500, 1000)];
  expect(Math.floor(lastAt(name, { operations, faults, downFor: 2 }))).toBe(2);
  expect(finalReads(name, { operations })).toEqual([]);
  expect(finalReads(name, { operations: [...operations, ok('call', null, null, 4000, 4001)], faults })).toEqual([]);
});
