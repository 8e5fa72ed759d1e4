/** What `survives` adds to the tests of a workload. */
import { describe, expect, it } from 'vitest';
import { httpClient } from '../../api/index.ts';
import type { Json } from '../../harness/core/model/types.ts';
import { untestedOf } from '../../harness/core/model/verdict.ts';
import type { HttpOperation } from '../../harness/service/http/client.ts';
import { client, play, roundOf, runOf, storeWith } from './store.fixture.ts';

const losesAll = [{ on: 'restart', does: 'loses all' }];
const shortKeys = { operationsPerKey: 10, writesPerKey: 4, maxLength: 1 };
const short = { duration: 4e9 };

/** A transaction of one step. The store keeps only the last value of a list, so each key must get only one. */
async function txn(call: HttpOperation): Promise<Json> {
  const [[verb, key, input]] = call.input as [[string, string, Json]];
  if (verb === 'r') return [[verb, key, await client.read({ ...call, key })]];
  await client.write({ ...call, key, input: verb === 'append' ? [input] : input });
  return call.input;
}

const workloads = [
  ['register', httpClient(client), { consistency: 'linearizable' }],
  ['register', httpClient(client), { consistency: 'eventual' }],
  ['txn-rw-register', httpClient({ txn }), { consistency: 'serializable' }],
  ['txn-list-append', httpClient({ txn }), { consistency: 'serializable', writesPerKey: 1 }],
] as const;

it.each(workloads)('a test under load of `%s` finds lost writes, and only those: %#', async (name, own, options) => {
  const changes = {
    clients: { [name]: own },
    scenario: { recoverWithin: '2s', rate: 30, workloadOptions: { ...shortKeys, ...options } },
  };
  expect((await runOf(storeWith(losesAll, changes), 'kill', short)).anomalies).toContain('lost-write');
  expect((await runOf(storeWith([], changes), 'kill', short)).valid).toBe('valid');
});

it('a known stale read does not accept the loss of all data, although later writes cover it up', async () => {
  const known = [{ anomaly: 'stale-read' }];
  const kill = { do: 'fault', kind: 'kill', choice: 0 } as const;
  const rounds = [roundOf([2000, 'any', kill], [0, 'all', { do: 'return' }], [3000, 'all', { do: 'silence' }])];
  const scenario = { recoverWithin: '2s', workloadOptions: { readShare: 0.7, keys: 4 } };
  const { anomalies } = await runOf(storeWith(losesAll, { scenario }), 'generated', { rounds, isTrial: true, known });
  expect(anomalies).toEqual(['lost-write', 'stale-read']);
});

it('a test without a recovery phase says that it has not looked for lost writes', async () => {
  const run = await runOf(storeWith([], { scenario: { recoverWithin: 0, rate: 30 } }), 'kill', short);
  expect(untestedOf(run.verdicts)).toEqual([expect.stringContaining('lost writes were not looked for')]);
});

const crashSites = Array.from({ length: 12 }, (_, stream) => ({
  ...roundOf([0, 'any', { do: 'crash-at-site' }]),
  stream,
}));

it('the search cuts the power between an answer and its sync, without `repairsTornWrites`', async () => {
  const service = storeWith([{ on: 'start', does: 'syncs late', repeats: true }], { survives: 'power-loss' });
  expect((await play(service, ...crashSites)).anomalies).toContain('lost-write');
});

it('those power cuts tear no write', async () => {
  const { valid, history } = await play(storeWith([], { survives: 'power-loss' }), ...crashSites);
  const cuts = history.faults.filter(({ options, skipped }) => options.by === 'power' && skipped === undefined);
  expect(cuts.flatMap(({ struck }) => struck.map(({ how }) => how))).toContainEqual(
    expect.stringMatching(/\(0 kept, 0 torn, [2-9] lost/),
  );
  expect(valid).toBe('valid');
});

describe('without `repairsTornWrites`', () => {
  const neverSyncs = { on: 'start', does: 'never syncs', repeats: true };
  const cutAfter = (ms: number) =>
    roundOf([ms, 'any', { do: 'fault', kind: 'power', choice: 0 }], [100, 'all', { do: 'return' }]);
  const [clean, busy] = [cutAfter(0), cutAfter(2000)];

  it('a plain power cut still tears a write, and the store may refuse to start', async () => {
    const { history, valid, exemptions } = await play(storeWith([neverSyncs], { survives: 'power-loss' }), busy);
    expect(history.faults.find(({ nemesis }) => nemesis === 'power')?.struck[0]).toHaveProperty('partlyLostAt');
    expect(valid).toBe('valid');
    expect(exemptions).toHaveProperty(['damaged-node']);
  });

  it('that refusal makes the pass partial', async () => {
    const { verdicts } = await play(storeWith([neverSyncs], { survives: 'power-loss' }), busy);
    expect(untestedOf(verdicts)).toContainEqual(expect.stringContaining('did not work again after a power cut'));
  });

  it('that refusal fails if the store has promised the repair', async () => {
    const service = storeWith([neverSyncs], { survives: 'power-loss', repairsTornWrites: true });
    expect((await play(service, busy)).anomalies).toContain('no-recovery');
  });

  it('a store must start after a power cut that has torn nothing', async () => {
    const service = storeWith([{ on: 'restart', does: 'exits' }], { survives: 'power-loss' });
    expect((await play(service, clean)).anomalies).toContain('no-recovery');
  });
});

it('one power cut in a short test shows that a store never syncs, whatever the seed', async () => {
  const scenario = { recoverWithin: '2s', rate: 30, workloadOptions: { readShare: 0.1 } };
  const neverSyncs = { on: 'start', does: 'never syncs', repeats: true };
  const service = storeWith([neverSyncs], { survives: 'power-loss', faults: ['power'], scenario });
  for (const seed of [1, 2, 3, 4])
    expect((await runOf(service, 'power', short, seed)).anomalies).toContain('lost-write');
});
