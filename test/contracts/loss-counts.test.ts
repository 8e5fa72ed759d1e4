/** A failure that lost data says how much, even if it lists only the first losses. */
import { expect, test } from 'vitest';
import { setFull, totalQueue } from '../../checkers/durability/set-and-queue.ts';
import { checkers } from '../../checkers/index.ts';
import { historyOf, ok } from '../../checkers/lib/history.fixture.ts';
import type { Json } from '../../harness/core/model/types.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { oneSequence } from '../../workloads/contracts/log/rules/sequence.ts';
import { countingLostKeys } from '../../workloads/contracts/parts/rows/losses.ts';
import { freshReads } from '../../workloads/contracts/parts/rows/reads.ts';
import { givenOf } from '../../workloads/contracts/parts/stores.fixture.ts';
import { keptMembers } from '../../workloads/contracts/quorum/rules/sets.ts';
import { model as snapshot } from '../../workloads/contracts/snapshot/model.ts';

type Step = readonly [action: string, input: Json, output: Json, key?: string];

const all = Array.from({ length: 40 }, (_, index) => index);
const kept = all.slice(0, 10);
const each = (action: string): Step[] => all.map((value) => [action, value, null]);
const appends = all.map((offset): Step => ['append', `r${offset}`, offset]);
const lastPage = all.slice(30).map((offset) => ({ offset, value: `r${offset}` }));
const keys = [
  ...all.map((value): Step => ['write', value, null, `k${value}`]),
  ...all.map((value): Step => ['read', null, kept[value] ?? null, `k${value}`]),
];
const log = oneSequence({ survives: 'kill' });

function firstSentence(rules: readonly Checker[], steps: readonly Step[]): string | undefined {
  const operations = steps.map(([action, input, output, key = 'k'], at) =>
    ok(action, input, output, 10 * at, 10 * at + 1, { key, phase: action === 'read' ? 'final' : 'main' }),
  );
  return rules.flatMap(({ check }) => check(historyOf({ operations })).anomalies)[0]?.because;
}

test.each<[string, Checker, Step[]]>([
  ['data-loss', checkers['data-loss'](), [...each('add'), ['read', null, kept]]],
  ['convergence', checkers.convergence(), [...each('add'), ['read', null, kept]]],
  ['effects', checkers.effects(), [...each('publish'), ['effects', null, kept.map((id) => ['k', id])]]],
  ['set-full', setFull(), [...each('add'), ['read', null, kept]]],
  ['total-queue', totalQueue(), [...each('enqueue'), ...kept.map((value): Step => ['dequeue', null, value])]],
  ['a set of a quorum', keptMembers, [...each('add'), ['members', null, kept]]],
  ['the keys of a quorum', countingLostKeys(freshReads), keys],
  ['linearizable keys', countingLostKeys(checkers.linearizable({ model: 'register' })), keys],
  ['a log without its head', log, [...appends, ['poll', 0, lastPage], ['poll', 0, lastPage]]],
  ['a log without its tail', log, [...appends, ['append', 'next', 10]]],
])('%s', (_, checker, steps) => {
  expect(firstSentence([checker], steps)).toContain('30 of 40');
});

test('a snapshot', () => {
  const transfers = all.map((): Step => ['transfer', { from: 'a0', to: 'a20', amount: 1 }, null]);
  const steps: Step[] = [['read', null, { a0: 0, a20: 0 }], ...transfers, ['read', null, { a0: -10, a20: 10 }]];
  expect(firstSentence(snapshot(givenOf({ survives: 'kill', loses: 'nothing' })), steps)).toContain('at least 30.');
});
