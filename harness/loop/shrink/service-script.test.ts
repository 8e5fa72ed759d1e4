import { expect, it } from 'vitest';
import { fault, historyOf, ok } from '#checkers/lib/history.fixture';
import type { History } from '../../core/model/types.ts';
import { type Anomaly, invalid } from '../../core/model/verdict.ts';
import type { ScriptSetup, SeededScript } from './seeded-script.ts';
import { serviceOpenings } from './service-script.ts';

/** The workload's first operation must stay. */
const setup = { scenario: { workload: 'shop' }, registries: { workloads: { shop: { opening: 1 } } } } as unknown;

function scriptsFor(history: History, evidence: Omit<Anomaly, 'name' | 'because'>): SeededScript[] {
  const verdicts = [invalid('shop', [{ name: 'bug', because: '', ...evidence }], '')];
  return serviceOpenings({ ...(setup as ScriptSetup), history, verdicts, anomaly: 'bug' }).map(([script]) => script);
}

const outlineOf = ({ script, schedule }: SeededScript): string[] => [
  ...script.operations.map(({ action, at }) => `${action} ${at / 1e6}`),
  ...schedule.map(({ nemesis, at }) => `${nemesis} ${at / 1e6}`),
];

const staleRead = historyOf({
  operations: [
    ok('opening', null, null, 0, 5),
    ok('old-write', 1, null, 1000, 1010, { key: 'a' }),
    ok('write', 2, null, 5000, 5010, { key: 'a' }),
    ok('other-key', 3, null, 5001, 5010, { key: 'b' }),
    ok('rival', null, 1, 5005, 5015, { key: 'a' }),
    ok('stale-read', null, 1, 5020, 5030, { key: 'a' }),
    ok('later', 4, null, 9000, 9010, { key: 'a' }),
  ],
  faults: [fault('pause', ['n1'], 200, 300), fault('slow', ['n1'], 4900, 5500)],
});

it('starts with the proof, its rivals and their faults, without the idle time, and then adds earlier operations on the key', () => {
  const [first, second] = scriptsFor(staleRead, { operations: [2, 5] }).map(outlineOf);
  expect(first).toEqual(['opening 0', 'write 200', 'rival 205', 'stale-read 220', 'slow 100']);
  expect(second).toEqual(['opening 0', 'old-write 100', 'write 4100', 'rival 4105', 'stale-read 4120', 'slow 4000']);
});

it('starts at the conflict of a linearizability violation, and tries its whole proof in the second round', () => {
  const counterexample = { model: 'register', stations: [], state: '2', blocked: [{ operation: 5, why: '' }] };
  const scripts = scriptsFor(staleRead, { operations: [5, 2, 1], counterexample }).map(outlineOf);
  expect(scripts[0]).toEqual(['opening 0', 'write 200', 'rival 205', 'stale-read 220', 'slow 100']);
  expect(scripts[8]).toContain('old-write 100');
});

it('changes the seed only for an excerpt that has been tried', () => {
  const seeds = scriptsFor(staleRead, { operations: [2, 5] }).map(({ seed }) => seed);
  expect(seeds.slice(0, 4)).toEqual([1, 1, 2, 3]);
});

it('keeps the final reads, without which a lost effect cannot be seen', () => {
  expect(scriptsFor(staleRead, { operations: [2, 5] }).filter(({ script }) => !script.finalReads)).toEqual([]);
});

it('finds the operations on an entity that the anomaly names', () => {
  const history = historyOf({
    operations: [
      ok('opening', null, null, 0, 5),
      ok('order', { sku: 'sku1' }, null, 100, 110),
      ok('other-order', { sku: 'sku10' }, null, 120, 130),
      ok('stock', null, null, 200, 210),
    ],
  });
  const [, second] = scriptsFor(history, { operations: [3], values: ['sku1'] }).map(outlineOf);
  expect(second).toEqual(['opening 0', 'order 100', 'stock 200']);
});
