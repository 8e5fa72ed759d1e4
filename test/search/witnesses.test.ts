/** A test without a violation passes only if its promises, hooks and steps were put to the test. */

import { describe, expect, it } from 'vitest';
import { defineService, keyValue, log } from '../../api/index.ts';
import { exitCodeOfSuite } from '../../controller/results/outcome.ts';
import { mergeShards } from '../../controller/suite/merge.ts';
import type { SuiteOptions } from '../../controller/suite/options.ts';
import type { Target } from '../../harness/core/model/target.ts';
import type { Round } from '../../harness/core/search/round.ts';
import type { HttpOperation } from '../../harness/service/http/client.ts';
import { readSuite } from '../../targets/catalogue/read-suite.ts';
import type { SuiteResult } from '../../targets/catalogue/results.ts';
import { lacksOf } from '../testing/witnesses.ts';
import {
  client,
  cluster,
  hook,
  killOfAll,
  play,
  roundOf,
  runOf,
  searching,
  storeWith as slowStoreWith,
  suiteOf,
} from './store.fixture.ts';

const oneTrial = { search: { kind: 'timed', time: 1, keepGoing: false } } as const;
const storeWith: typeof slowStoreWith = (flaws, changes) =>
  slowStoreWith(flaws, { scenario: { recoverWithin: '5s' }, ...changes });
const failing = () => Promise.reject(new Error('no'));

function endOf(suite: SuiteResult) {
  return { exitCode: exitCodeOfSuite(suite, { failOn: undefined }), because: suite.findings[0]?.tests[0]?.because };
}

const search = async (service: Target, options: Partial<SuiteOptions> = oneTrial) =>
  endOf(await suiteOf(service, 'generated', options).result);

const inconclusive = (lack: string) => ({ exitCode: 2, because: expect.stringContaining(lack) });

describe('a search', () => {
  it('has all its witnesses after its first trial', async () => {
    const service = storeWith([], { survives: 'power-loss', hooks: { compact: hook('compact') } });
    expect(await search(service)).toMatchObject({ exitCode: 0 });
  });

  it('finds a store that never syncs in its first trial, although it refuses a torn record', async () => {
    const service = storeWith([{ on: 'start', does: 'never syncs' }], { survives: 'power-loss' });
    expect(await search(service)).toMatchObject({ exitCode: 1 });
  });

  it('cuts the power right after a `delete`, before the sync of a write can save it', async () => {
    const remove = ({ key, post }: Pick<HttpOperation, 'key' | 'post'>) => post(`/write/${key}`, null);
    const service = storeWith([{ on: 'start', does: 'syncs no delete', repeats: true }], {
      clients: undefined,
      survives: undefined,
      implements: keyValue({ survives: 'power-loss', client: { ...client, delete: remove } as never }),
    });
    const steps = roundOf([300, 'any', { do: 'fault', kind: 'crash-after-each-change', choice: 0 }]);
    expect((await play(service, steps)).anomalies).toContain('lost-write');
  });

  it('is inconclusive if a hook never succeeds', async () => {
    const service = storeWith([], { hooks: { compact: failing } });
    expect(await search(service)).toEqual(inconclusive('the hook `hooks.compact` never succeeded'));
  });

  it.each([
    ['removes nothing', () => 0, 2],
    ['makes a poll skip records', (offset: unknown) => offset, 1],
  ])('does not pass `reportsExpiry` if `trim` %s', async (_, offsetOf, exitCode) => {
    const journal = defineService({
      name: 'db',
      nodes: 1,
      container: () => ({
        image: 'node:lts-slim',
        command: ['node', '/app/journal.mjs'],
        mounts: [{ from: new URL('../contracts', import.meta.url), to: '/app' }],
        ports: [8080],
        dataFolder: '/data',
      }),
      implements: log({
        survives: 'kill',
        reportsExpiry: true,
        client: {
          append: ({ post, input }) => post('/append', { input }),
          poll: ({ post, input }) => post('/poll', { input }),
        },
        hooks: { trim: ({ post, input }) => post('/trim', { input: offsetOf(input) }) },
      }),
    });
    expect(await search(journal)).toMatchObject({ exitCode });
  });

  it('is inconclusive if its world cannot upgrade a node', async () => {
    const service = storeWith([], { upgrade: { environment: { RELEASE: '2' } } });
    expect(await search(service)).toEqual(inconclusive('`upgrade` was not tested'));
  });

  it('leaves a missing witness to the merged result of its shards, which adds them up', async () => {
    async function shardOf(index: number, compact: unknown): Promise<SuiteResult> {
      const options = { ...oneTrial, shard: { index, of: 2 } };
      const { store, result } = suiteOf(storeWith([], { hooks: { compact } }), 'generated', options);
      store.saveResult(await result);
      return readSuite(store.folder);
    }
    const [first, second, working] = [
      await shardOf(1, failing),
      await shardOf(2, failing),
      await shardOf(2, hook('c')),
    ];
    expect(endOf(first).exitCode).toBe(0);
    expect(endOf(mergeShards([first, second], { id: 'merged' }))).toEqual(inconclusive('never succeeded'));
    expect(endOf(mergeShards([first, working], { id: 'merged' })).exitCode).toBe(0);
  });
});

it('a long run has its witnesses, however short its duration', async () => {
  const service = storeWith([], { survives: 'power-loss', hooks: { compact: hook('compact') } });
  const run = await runOf(service, 'generated', { duration: 1e8 });
  expect([run.witnesses?.map(({ id }) => id), lacksOf(run)]).toEqual([
    expect.arrayContaining(['survives', 'hooks.compact']),
    [],
  ]);
});

describe('given steps', () => {
  const written = (round: Round, lineOf = (position: number) => position + 1): Round => ({
    ...round,
    steps: round.steps.map((step, position) => ({ ...step, source: { file: 'a.yaml', line: lineOf(position) } })),
  });
  const play = (service: Target, round: Round) => search(service, { ...searching(round), seeds: 1 });

  it('need no witness of the promises and hooks that they are not about', async () => {
    const service = storeWith([], { survives: 'power-loss', hooks: { compact: failing } });
    expect(await play(service, killOfAll)).toMatchObject({ exitCode: 0 });
    expect(await play(service, written(killOfAll))).toMatchObject({ exitCode: 0 });
  });

  it('need a success of a hook that they call', async () => {
    const round = written(roundOf([100, 'any', { do: 'hook', name: 'snapshot' }]));
    expect(await play(storeWith([], { ...cluster, hooks: { snapshot: hook('snapshot') } }), round)).toMatchObject({
      exitCode: 0,
    });
    expect(await play(storeWith([], { ...cluster, hooks: { snapshot: failing } }), round)).toEqual(
      inconclusive('never succeeded'),
    );
  });

  it('need each of their faults, also if two are on one line', async () => {
    const round = roundOf([300, 'any', { do: 'roll' }], [0, 'any', { do: 'crash-at-site', sites: ['rename of gone'] }]);
    expect(
      await play(
        storeWith([]),
        written(round, () => 4),
      ),
    ).toEqual(inconclusive('line 4 (step 2)'));
  });

  it('need a hanging disk to hold a sync', async () => {
    const round = written(roundOf([100, 'all', { do: 'hang-disk' }], [500, 'all', { do: 'return' }]));
    const service = storeWith([], cluster);
    expect(await play(service, round)).toMatchObject({ exitCode: 0 });
    expect(await play(service, { ...round, rate: 0 })).toEqual(inconclusive('held no sync'));
  });

  it('test nothing if there are none', async () => {
    expect(await play(storeWith([]), roundOf())).toEqual(inconclusive('no fault was injected'));
  });
});
