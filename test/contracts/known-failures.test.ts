import { describe, expect, it } from 'vitest';
import { type ContractCall, consensus } from '../../api/index.ts';
import { adapter } from '../../bench/contracts/adapters/consensus.ts';
import { serve } from '../../bench/contracts/serve.ts';
import { acceptance } from '../../controller/results/known-failures.ts';
import { exitCodeOfSuite } from '../../controller/results/outcome.ts';
import type { Overrides } from '../../harness/core/model/finding.ts';
import { decideBesideKnown } from '../../harness/core/test/concerns.ts';
import { asserted, itemAt } from '../../harness/core/util/asserted.ts';
import { createRandom } from '../../harness/core/util/random.ts';
import { suspectOf } from '../../harness/loop/results/conclude.ts';
import { sumVerified, verifiedOf } from '../../harness/loop/results/runs.ts';
import { resultOf } from '../../harness/loop/results/test-result.ts';
import { onFreshClusters } from '../../harness/loop/seeds/fresh-clusters.ts';
import { runOnce } from '../../harness/run/run.ts';
import { runConfigOf } from '../../harness/run/run-config.ts';
import { fixtureSuite } from '../../reports/fixtures.ts';
import { displayStatus, findingSentence } from '../../reports/model.ts';
import { combine } from '../../targets/built-ins.ts';
import { testsOf } from '../../targets/catalogue/tests.ts';
import { consensus as reference } from '../../targets/mechanisms/consensus/patterns.ts';
import { sampled } from '../testing/sample.ts';

/** Each number is that of the request at which the bug shows, counted over all clusters. */
interface Plants {
  /** Known: one read misses its value. */
  readonly staleRead?: number;
  /** Known: that cluster refuses everything from then on. */
  readonly outage?: number;
  /** Known: every cluster does, after this many requests of its own. */
  readonly everyOutage?: number;
  readonly wrongAnswer?: number;
  readonly loss?: number;
  readonly hasFailingHook?: boolean;
}

const known = ['stale-read', 'unavailable', 'no-recovery'].map((anomaly) => ({ anomaly }));

/** A map in memory with the planted bugs. `restart` empties it for a fresh cluster. */
function storeWith(plants: Plants) {
  const values = new Map<string, number>();
  const shown = new Set<string>();
  const requests = { all: 0, own: 0 };
  let isDown = false;
  function isDue(bug: 'staleRead' | 'outage' | 'wrongAnswer' | 'loss'): boolean {
    if (shown.has(bug) || requests.all < (plants[bug] ?? Number.POSITIVE_INFINITY)) return false;
    shown.add(bug);
    return true;
  }
  function admit(): void {
    isDown ||= isDue('outage') || requests.own === plants.everyOutage;
    if (isDown) throw new Error('down');
    requests.all++;
    requests.own++;
    if (isDue('loss')) values.clear();
  }
  const client = {
    async read({ key }: ContractCall) {
      admit();
      if (isDue('wrongAnswer')) return -1;
      return values.has(key) && isDue('staleRead') ? null : values.get(key);
    },
    async write({ key, input }: ContractCall<number>) {
      admit();
      values.set(key, input);
    },
  };
  async function maintain(): Promise<void> {
    if (plants.hasFailingHook) throw new Error('not found');
  }
  function restart(): void {
    values.clear();
    requests.own = 0;
    isDown = false;
  }
  return { client, hooks: { maintain }, restart };
}

async function search(seed: number, plants: Plants) {
  const { restart, ...functions } = storeWith(plants);
  const contract = consensus({ electionTimeout: '600ms', survives: 'kill', ...functions });
  const target = serve(reference, adapter, { ...adapter.service(reference.reference, false), implements: contract });
  const pattern = asserted(
    target.patterns.find(({ id }) => id.endsWith('/generated')),
    'it has `generated`',
  );
  const test = itemAt(testsOf(pattern), 0);
  function run(overrides: Overrides) {
    restart();
    const config = runConfigOf({ target, pattern, test }, 'sim', overrides);
    return runOnce({ ...config, settings: reference.reference, seed, registries: combine([target]) });
  }
  const first = await run({ known });
  const later = await onFreshClusters(first, 'sim', { known }, (continuation) => run({ known, continuation }));
  const verified = sumVerified([first, ...later].map(verifiedOf));
  const result = resultOf(
    { verified, interrupted: false, shown: suspectOf(verified, known) ?? first },
    { test, known },
  );
  const entries = known.map((entry) => ({ ...entry, pattern: pattern.id, until: '2999-01-01' }));
  const { accept } = acceptance(entries, [pattern.id], '2027-01-01');
  const finding = accept({
    pattern,
    target: target.name,
    world: 'sim',
    outcome: result.outcome,
    tests: [result],
    milliseconds: 0,
  });
  return {
    status: displayStatus(finding),
    besideKnown: decideBesideKnown(finding).kind,
    sentence: findingSentence(finding),
    exitCode: exitCodeOfSuite(fixtureSuite([finding]), { failOn: undefined }),
    strictExitCode: exitCodeOfSuite(fixtureSuite([finding]), { failOn: 'partial' }),
  };
}

it('passes if nothing is planted', async () => {
  expect(await search(1, {})).toMatchObject({ status: 'held', strictExitCode: 0 });
});

describe.each(Array.from({ length: sampled(4) }, (_, index) => index + 1))('with seed %i', (seed) => {
  const random = createRandom(seed);
  const early = random.int(200, 3000);
  const late = early + random.int(500, 2000);

  it.each([
    ['staleRead', 'wrongAnswer', /^Not linearizable/],
    ['staleRead', 'loss', /^Lost write/],
    ['outage', 'wrongAnswer', /^Not linearizable/],
    ['outage', 'loss', /^Lost write/],
  ])('a known %s does not hide a later %s', async (first, second, sentence) => {
    const result = await search(seed, { [first]: early, [second]: late });
    expect(result).toMatchObject({ exitCode: 1, sentence: expect.stringMatching(sentence) });
  });

  it.each<[string, Plants, object]>([
    ['a known stale read is only that', { staleRead: early }, { status: 'known', strictExitCode: 0 }],
    ['a known outage is partial', { outage: early }, { besideKnown: 'partial', exitCode: 0, strictExitCode: 2 }],
    ['a failing hook is inconclusive', { hasFailingHook: true }, { status: 'unknown', exitCode: 2 }],
    [
      'a known failure does not hide a failing hook',
      { staleRead: early, hasFailingHook: true },
      { besideKnown: 'inconclusive', exitCode: 2 },
    ],
  ])('%s', async (_, plants, expected) => {
    expect(await search(seed, plants)).toMatchObject(expected);
  });
});

it('is inconclusive if a known failure ends each cluster before its first fault', async () => {
  expect(await search(1, { everyOutage: 100 })).toMatchObject({ besideKnown: 'inconclusive', exitCode: 2 });
});
