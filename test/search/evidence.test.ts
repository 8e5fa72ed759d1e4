/** Every trial ends, and leaves its evidence. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { httpClient } from '../../api/index.ts';
import { exitCodeOfSuite } from '../../controller/results/outcome.ts';
import { itemAt } from '../../harness/core/util/asserted.ts';
import { readHistory } from '../../harness/histories/history-file.ts';
import { limitCost } from '../../harness/loop/search/cost.ts';
import { runOnce } from '../../harness/run/run.ts';
import { runConfigOf } from '../../harness/run/run-config.ts';
import type { HttpOperation } from '../../harness/service/http/client.ts';
import { violationsOf } from '../../reports/entries.ts';
import { combine } from '../../targets/built-ins.ts';
import { testsOf } from '../../targets/catalogue/tests.ts';
import { client, cluster, idOn, killOfAll, quiet, searching, storeWith, suiteOf } from './store.fixture.ts';

const strict = { failOn: undefined };
const inTrial = async (seed: number) => ({ only: await idOn(storeWith([]), 'n1', seed) });

it('a trial that takes far more CPU time than its peers is stopped, and names the busy node', async () => {
  const target = storeWith([{ node: 'n2', on: 'restart', does: 'keeps busy' }], cluster);
  const pattern = itemAt(
    target.patterns.filter(({ id }) => id === 'db/generated'),
    0,
  );
  let [usedMs, msPerCheck] = [0, 0];
  const budget = limitCost(
    { trials: 5, cpuMs: 500, startMs: 0, simulated: 0, rounds: 10, successes: 500 },
    undefined,
    () => (usedMs += msPerCheck),
  );
  const run = await runOnce({
    ...runConfigOf({ target, pattern, test: itemAt(testsOf(pattern), 0) }, 'sim', {
      rounds: [killOfAll, quiet(1e6)],
      isTrial: true,
    }),
    seed: 1,
    registries: combine([target]),
    watchEvents(node, number, watched) {
      if (watched.now() > 1e9) msPerCheck = 5000;
      budget.probes.watchEvents(node, number, watched);
    },
  });
  expect([run.valid, run.history.faults.length]).toEqual(['unknown', 1]);
  expect(run.doubts).toEqual([
    expect.stringMatching(/n2 was busy: it took \d+.* of 25 s of CPU time \(other trials: 100 ms\)/),
  ]);
});

it('a trial whose service does not start is stored with its logs, and the search goes on', async () => {
  const service = storeWith([{ on: 'start', does: 'never listens', ...(await inTrial(2)) }]);
  const { store, result } = suiteOf(service, 'generated', searching(killOfAll));
  const suite = await result;
  const { search, because, shown } = itemAt(itemAt(suite.findings, 0).tests, 0);
  expect([search?.trials, search?.inconclusive, exitCodeOfSuite(suite, strict)]).toEqual([3, 1, 2]);
  expect(because).toContain('did not come up');
  expect(readHistory(join(store.folder, shown?.file ?? '')).history.header.seed).toBe(2);
  expect(readFileSync(join(store.folder, shown?.logs?.n1 ?? ''), 'utf8')).toContain('it never listens on start');
});

it.each([
  [1, 70, undefined],
  [2, 1, ['node-crashed']],
])(
  'a crash in the start of trial %i gives exit code %i: only the first may be a wrong config',
  async (seed, code, anomalies) => {
    const service = storeWith([{ on: 'start', does: 'aborts', ...(await inTrial(seed)) }]);
    const suite = await suiteOf(service, 'generated', searching(killOfAll)).result;
    expect([exitCodeOfSuite(suite, strict), suite.findings[0]?.tests[0]?.shown?.anomalies]).toEqual([code, anomalies]);
  },
);

it('a failure is stored with its logs before the search goes on', async () => {
  const service = storeWith([{ on: 'restart', does: 'panics', ...(await inTrial(1)) }]);
  let files: string[] = [];
  const progress = ({ failure }: { failure?: string }): void => {
    if (failure !== undefined) files = readdirSync(store.folder);
  };
  const { store, result } = suiteOf(service, 'generated', { ...searching(killOfAll), progress });
  await result;
  expect(files).toEqual(
    expect.arrayContaining([expect.stringMatching(/01\.jsonl$/), expect.stringMatching(/01\.n1\.log$/)]),
  );
});

it('two panics are two entries of the report', async () => {
  const panic = async (text: string, seed: number) => ({
    on: 'restart',
    does: 'panics',
    text,
    ...(await inTrial(seed)),
  });
  const service = storeWith([await panic('bug A at 17', 1), await panic('bug B', 2), await panic('bug A at 4', 3)]);
  const { findings } = await suiteOf(service, 'generated', searching(killOfAll)).result;
  const entries = violationsOf(itemAt(findings, 0));
  expect(entries.map(({ text }) => text.match(/bug \w/)?.[0])).toEqual(['bug A', 'bug B']);
  expect(new Set(entries.map(({ name }) => name)).size).toBe(2);
});

describe.each([
  ['other', false],
  ['the same', true],
])('a violation that does not repeat, with %s events', (_, hasSameEvents) => {
  /** Its client invents a value in one execution. The count of executions lives outside the simulation. */
  function serviceWrongIn(execution: number, hasSameEvents: boolean) {
    let executions = 0;
    const read = async (call: HttpOperation) => {
      if (executions !== execution) return client.read(call);
      if (hasSameEvents) await client.read(call);
      return -1;
    };
    const setup = async (): Promise<void> => void executions++;
    return storeWith([{ on: 'start', does: 'pads' }], {
      clients: { register: httpClient({ ...client, read }) },
      setup,
    });
  }

  it.each([
    ['a trial', 'generated', 2, searching(killOfAll)],
    ['the repetition of a trial that passed', 'generated', 4, searching(killOfAll)],
    ['the first seed of a test', 'none', 1, {}],
    ['the repetition of that seed', 'none', 2, {}],
    ['a later seed', 'none', 3, {}],
  ])('fails with exit code 1 in %s', async (_, test, execution, options) => {
    const overrides = test === 'none' ? { duration: 1e9 } : {};
    const { store, result } = suiteOf(serviceWrongIn(execution, hasSameEvents), test, { overrides, ...options });
    const suite = await result;
    const { shown } = itemAt(itemAt(suite.findings, 0).tests, 0);
    expect(exitCodeOfSuite(suite, strict)).toBe(1);
    expect(violationsOf(itemAt(suite.findings, 0))[0]?.text).toContain('It may not replay');
    const { operations } = readHistory(join(store.folder, shown?.file ?? '')).history;
    expect(operations.map(({ completion }) => completion.output)).toContain(-1);
  });
});
