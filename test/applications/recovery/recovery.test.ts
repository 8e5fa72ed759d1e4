/** A service that stays broken fails, under a workload, actions or a contract. */
import { assert, describe, expect, it } from 'vitest';
import { atLeastOnce, httpClient, index, type ServiceInput } from '#api/index';
import { defineService } from '#api/wrappers';
import { whyInconclusive } from '#harness/core/model/finding';
import type { Target } from '#harness/core/model/target';
import { violationOf } from '#harness/loop/results/runs';
import { shrink } from '#harness/loop/shrink/shrink';
import { replay } from '#harness/run/replay';
import { runOnce } from '#harness/run/run';
import { runConfigOf } from '#harness/run/run-config';
import { combine } from '#targets/built-ins';
import { originOf } from '#targets/catalogue/find-test';
import { testsOf } from '#targets/catalogue/tests';
import { problemsIn } from '../../contracts/simulated.ts';

const entry = new URL('./store.mjs', import.meta.url);
const scenario = { duration: '4s', rate: 20, recoverWithin: '10s' } as const;

function lastTestOf(target: Target) {
  const named = target.patterns.flatMap((pattern) => testsOf(pattern).map((test) => ({ target, pattern, test })));
  return named.at(-1) as (typeof named)[number];
}

function run(service: ServiceInput) {
  const target = defineService(service);
  return runOnce({ ...runConfigOf(lastTestOf(target), 'sim'), seed: 1, registries: combine([target]) });
}

const store = (BUG: string, fields: Partial<ServiceInput>): ServiceInput => ({
  name: 'store',
  container: () => ({
    image: 'node:lts-slim',
    command: ['node', '/app/store.mjs'],
    mounts: [{ from: new URL('.', entry), to: '/app' }],
    environment: { BUG },
    ports: [80],
    dataFolder: '/data',
  }),
  nodes: 1,
  programs: {},
  clients: {
    register: httpClient({
      read: ({ key, get }) => get(`/read/${key}`),
      write: ({ key, input, post }) => post(`/write/${key}/${encodeURIComponent(JSON.stringify(input))}`),
    }),
  },
  scenario,
  ...fields,
});

const queue = (BUG: string, fields: Partial<ServiceInput>): ServiceInput => ({
  name: 'queue',
  programs: {
    api: { entry, ports: [80], environment: { BUG } },
    worker: { entry, environment: { BUG, ROLE: 'worker' } },
  },
  actions: { publish: ({ key, post }) => post(`/publish/${key}`) },
  invariants: [atLeastOnce('done', { action: 'publish', read: ({ get }) => get('/done'), within: '5s' })],
  scenario,
  ...fields,
});

describe('a workload', () => {
  it.each([
    ['loses-a-key', 'none', /Unavailable: `read` of the key .* \(HTTP 500 gone\)/],
    ['stops-writing', 'none', /Unavailable: `write` no longer succeeds/],
    ['refuses-writes', 'kill', /No recovery: `write` no longer succeeds/],
    ['exits-at-restart', 'kill', /No recovery: n1 exited .*unexpected end of the journal/],
    ['refuses-a-torn-tail', 'torn-write', /No recovery: n1 exited .*the last line is incomplete/],
    ['hangs-at-restart', 'kill', /No recovery: n1 did not become ready/],
  ])('fails a store that %s', async (bug, fault, sentence) => {
    expect(violationOf(await run(store(bug, { faults: [fault] })))).toMatch(sentence);
  });

  it('passes a store that repairs a torn write', async () => {
    const { valid, history } = await run(store('none', { faults: ['torn-write'] }));
    expect(history.faults[0]?.struck[0]?.how).toMatch(/\d+ of \d+ bytes written to \/data\/journal/);
    expect(valid).toBe('valid');
  });

  it('passes a store that starts slowly, and says that it was down', async () => {
    const { valid, history } = await run(store('starts-slowly', { faults: ['kill'] }));
    expect(valid).toBe('valid');
    expect(JSON.stringify(history.operations)).toContain('the node is down');
    expect(JSON.stringify(history.operations)).not.toContain('127.0.0.1:2');
  });

  it('is inconclusive if a node that may exit leaves nothing to read', async () => {
    const result = await run(store('exits-at-restart', { faults: ['kill'], accept: { crashes: ['n1'] } }));
    expect(result.valid).toBe('unknown');
    expect(result.doubts.join()).toContain('give it a restart policy');
  });

  const flipIn = (file: string): Partial<ServiceInput> => ({
    faults: { flip: [{ nemesis: 'bit-flip', first: '1s', lasts: '1s', options: { file, unbounded: 'yes' } }] },
  });

  it('lets a store refuse a damaged file, which is named as in its data folder', async () => {
    const { anomalies, history } = await run(store('exits-at-restart', flipIn('^journal')));
    expect(history.faults[0]?.struck[0]?.how).toContain('flipped a bit in /data/journal');
    expect(anomalies).toEqual([]);
  });

  it('skips damage if no file matches', async () => {
    expect(whyInconclusive(await run(store('none', flipIn('^nowhere'))))).toContain('bit-flip was skipped');
  });
});

describe('actions', () => {
  const silence: ServiceInput['faults'] = {
    silence: [
      { nemesis: 'lull', first: '1s', lasts: '1m' },
      { nemesis: 'kill', first: '1050ms', lasts: '500ms', options: { target: 'worker' } },
    ],
  };

  it.each([
    ['the test `kill`', ['kill']],
    ['a lull that lasts to the end', silence],
  ])('find a job that only the next one would free, with %s', async (_, faults) => {
    expect((await run(queue('needs-a-new-job', { faults }))).anomalies).toEqual(['lost-effect']);
    expect((await run(queue('none', { faults }))).valid).toBe('valid');
  });

  it('fail if a worker exits when its broker is down', async () => {
    expect((await run(queue('worker-exits', { faults: ['kill'] }))).anomalies).toContain('no-recovery');
  });
});

describe('hooks', () => {
  const hooks: ServiceInput['hooks'] = { compact: ({ post }) => post('/compact') };

  it('get a default test, which shows what a compaction has lost', async () => {
    expect((await run(store('compacts-too-much', { hooks, scenario: {} }))).valid).toBe('invalid');
    expect((await run(store('none', { hooks, scenario: {} }))).valid).toBe('valid');
  });

  it('do not pass if one never succeeds', async () => {
    const result = await run(queue('none', { hooks: { typo: ({ post }) => post('/compcat') }, faults: ['hooks'] }));
    expect(whyInconclusive(result)).toMatch(/`hooks.typo` never succeeded.*HTTP 500/);
  });

  it('are refused if no test calls them', () => {
    expect(() => defineService(store('none', { hooks, faults: ['kill'] }))).toThrow('No test in `faults` calls');
  });
});

describe('a contract', () => {
  const table = index({
    lag: 'none',
    survives: 'kill',
    client: {
      write: ({ key, input, post }) => post(`/write/${key}/${input}`),
      delete: ({ key, post }) => post(`/delete/${key}`),
      read: ({ key, get }) => get(`/read/${key}`),
      find: ({ input, get }) => get(`/find/${input}`),
    },
  });

  it.each([
    ['none', []],
    ['refuses-writes', ['all-killed: no-recovery']],
    ['stops-deleting', ['all-killed: no-recovery']],
  ])('checks a table with the bug %s', async (BUG, problems) => {
    const programs = { db: { entry, ports: [80], environment: { BUG } } };
    const target = defineService({ name: 'table', programs, implements: table });
    expect(await problemsIn(target, 'all-killed')).toEqual(problems);
  });

  it('shrinks a generated failure to a short script, whose header replays it with its recovery', async () => {
    const programs = { db: { entry, ports: [80], environment: { BUG: 'exits-at-restart' } } };
    const target = defineService({ name: 'table', programs, implements: table });
    const registries = combine([target]);
    const config = { ...runConfigOf(lastTestOf(target), 'sim', { duration: 3e9 }), seed: 1, registries };
    const { history, verdicts } = await runOnce(config);
    const shrunk = await shrink({ ...config, history, verdicts, anomaly: 'no-recovery', maxRuns: 25 });
    assert(shrunk);
    expect(shrunk.seeded.script.operations.length).toBeLessThan(history.operations.length / 2);
    const again = await replay({
      ...originOf(shrunk.run.history.header, { ...registries, targets: { table: target } }),
      registries,
    });
    expect(again.run).toMatchObject({ hash: shrunk.run.hash, anomalies: ['no-recovery'] });
  });
});
