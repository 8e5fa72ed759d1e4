/** What a cluster owes where nothing is wrong: one case convicts, its nearest neighbour does not. */
import { expect, it } from 'vitest';
import { fault, historyOf, leads, names, note, ok } from '../../../checkers/lib/history.fixture.ts';
import { milliseconds } from '../../../harness/core/model/define.ts';
import type { Observation } from '../../../harness/core/model/types.ts';
import { health } from './patterns/health.ts';

/** Looked at ten times a second. */
const led = Array.from({ length: 80 }, (_, index) => leads('n1', 1, 100 * index));
const judge = (rest: Partial<Parameters<typeof historyOf>[0]>) =>
  names(health.check(historyOf({ endedAt: 9000, observations: led, ...rest })));

it('minds an election for which there was no reason', () => {
  const stands = note('n2', 'candidate', { term: 2 }, 5000);
  expect(judge({ events: [stands] })).toEqual(['needless-election']);
  expect(judge({ events: [stands], faults: [fault('kill', ['n1'], 4000, 4500)] })).toEqual([]);
  expect(judge({ events: [note('n1', 'members', { members: ['n2', 'n3'] }, 4550), stands] })).toEqual([]);
});

it('minds decisions that take long where nothing is wrong, and not a few of them', () => {
  const writes = (count: number, takes: number) =>
    Array.from({ length: count }, (_, index) => ok('write', 1, null, 2000 + 100 * index, 2000 + 100 * index + takes));
  expect(judge({ operations: writes(10, 50) })).toEqual(['slow-decision']);
  expect(judge({ operations: writes(10, 10) })).toEqual([]);
  expect(judge({ operations: writes(3, 50) })).toEqual([]);
});

it('takes calls that waited together for one, and leaves out those during which a node stood still', () => {
  const reads = (times: number[]) => times.map((at) => ok('read', null, 1, at, at + 30));
  const apart = Array.from({ length: 10 }, (_, index) => 2000 + 100 * index);
  const stalls = apart.map((at) => note('n1', 'stalled', { ms: 30 }, at - 2));
  expect(judge({ operations: reads(apart) })).toEqual(['slow-decision']);
  expect(judge({ operations: reads(apart.map(() => 2000)) })).toEqual([]);
  expect(judge({ operations: reads(apart), events: stalls })).toEqual([]);
});

it('minds a member that lacks in the end what was decided long before', () => {
  const seen = (node: string, at: number, applied: number): Observation => ({
    ...{ at: milliseconds(at), node, metrics: {}, state: { commit: applied, applied, members: ['n1', 'n2'] } },
    ...(node === 'n1' ? { leads: { term: 1 } } : {}),
  });
  const last = (applied: number) => [seen('n1', 5000, 9), seen('n1', 8900, 9), seen('n2', 8900, applied)];
  expect(judge({ observations: last(4) })).toEqual(['left-behind']);
  expect(judge({ observations: last(9) })).toEqual([]);
  expect(judge({ observations: last(4), faults: [fault('kill', ['n2'], 8000, 8500)] })).toEqual([]);
});
