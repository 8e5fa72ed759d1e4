import { expect, test } from 'vitest';
import { defineService, httpClient, type JsonObject, nemeses, type Service, workloads } from '#api/index';
import { Refusal } from '#harness/core/util/errors';
import { createRandom } from '#harness/core/util/random';
import { drawSchedule } from '#harness/run/schedule';
import { programOf, simulate } from './simulate.ts';

const register = httpClient({
  read: ({ key, get }) => get(`/${key}`),
  write: ({ key, input, put }) => put(`/${key}`, input),
});
const store = {
  inspect: '/status',
  leads: ({ isLeader, term }: JsonObject) => isLeader === true && { term: Number(term) },
  clients: { register },
};

const run = (others: Partial<Service>, leaders = ['kv-1']) =>
  simulate(
    {
      ...store,
      programs: { kv: { ...programOf('replica', ...leaders), replicas: 3 } },
      scenario: { rate: 60, duration: 3e9 },
      ...others,
    },
    { registries: { workloads, nemeses } },
  );

test('followers may refuse every request, and the final reads do not wait for them', async () => {
  const { valid, history } = await run({});
  expect(valid).toBe('valid');
  expect(history.endedAt).toBeLessThan(7e9);
});

test('two leaders are a split brain only if they report the same term', async () => {
  const both = ['kv-1', 'kv-2'];
  expect((await run({}, both)).anomalies).toContain('split-brain');
  expect((await run({ leads: ({ isLeader }) => isLeader === true }, both)).anomalies).not.toContain('split-brain');
});

test.each([{}, { formed: () => true }])('a term that is no number is refused: %o', async (others) => {
  const result = run({ ...others, leads: ({ epoch }) => ({ term: epoch as number }) });
  await expect(result).rejects.toThrow(Refusal);
  await expect(result).rejects.toThrow('`leads` returned the term undefined');
});

test.each([
  ['kill', { role: 'Leader' }, 'no node has the role "Leader"'],
  ['rolling-restart', { role: 'Leader' }, 'no node has the role "Leader"'],
  ['figure-eight', {}, '`commit`, `lastIndex`, `lastTerm`'],
  ['operator', {}, 'operator was skipped'],
  ['depose-and-restart', {}, 'no new leader was elected'],
])('another fault does not hide that %s did not do its work', async (nemesis, options, reason) => {
  const pause = { nemesis: 'pause', first: 1e9, lasts: 1e8 };
  const { valid, doubts } = await run({ faults: { both: [pause, { nemesis, options, first: 1.5e9, lasts: 2e8 }] } });
  expect([valid, doubts]).toEqual(['unknown', [expect.stringContaining(reason)]]);
});

test.each([
  ['g-set', { add: async () => null, read: async () => ({ members: [] }) }, 'read'],
  ['unique-ids', { generate: async () => undefined }, 'generate'],
  ['txn-list-append', { txn: async () => ({ committed: true }) }, 'txn'],
])('a result of the wrong shape for %s is not blamed on the service', async (workload, actions, action) => {
  await expect(run({ clients: { [workload]: httpClient(actions) } })).rejects.toThrow(`\`${action}\` returned`);
});

test.each([
  [{ dataFolder: '/data' }, ['all', 'primary', 'all']],
  [{}, ['primary', 'primary', 'primary']],
])('a store with leaders and %o is read during slow takeovers', (storage, victims) => {
  const container = () => ({ image: 'kv', ports: [80], ...storage });
  const { patterns } = defineService({ name: 'kv', nodes: 3, container, ...store });
  const scenario = patterns.find(({ id }) => id === 'kv/takeover')?.controls?.[0]?.scenario ?? expect.unreachable();
  expect(scenario).toMatchObject({ concurrency: 9, workloadOptions: { aimedReads: true } });
  const schedule = drawSchedule(scenario.faults, scenario.duration, createRandom(1));
  expect(schedule.filter(({ nemesis }) => nemesis === 'slow-takeover').map(({ options }) => options.target)).toEqual(
    victims,
  );
});
