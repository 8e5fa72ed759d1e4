/**
 * Compares random and guided search (`--guided`) on consensus, with the same seeds. It searches for each flaw under a
 * generic fault preset, which triggers some flaws only rarely, and then counts the paths between marks that the reference covers.
 *
 * Usage: `npm run bench -- guided [--fault-plan moderate] [--searches 5] [--tries 500] [--flaw name] [--workers 2]`
 *
 * Runs per detection include all runs of the searches that found nothing.
 */

import { parseArgs } from 'node:util';
import Table from 'cli-table3';
import { range, sumBy } from 'es-toolkit';
import { createPool, defaultWorkers } from '../controller/suite/workers/pool.ts';
import { expects } from '../harness/core/test/test.ts';
import { defined } from '../harness/core/util/defined.ts';
import { namesOf } from '../harness/run/registry.ts';
import { type Overrides, scenarioOf, seedOf } from '../harness/run/run-config.ts';
import { presets } from '../nemeses/presets.ts';
import { createMutator } from '../targets/catalogue/simulated/corpus.ts';
import { testOf, type VariantName } from '../targets/catalogue/tests.ts';
import * as registry from './shared/consensus-registry.ts';

const { values } = parseArgs({
  options: {
    'fault-plan': { type: 'string', default: 'moderate' },
    searches: { type: 'string', default: '5' },
    tries: { type: 'string', default: '500' },
    flaw: { type: 'string' },
    workers: { type: 'string', default: String(defaultWorkers()) },
  },
});
const [searches, tries, workers] = [values.searches, values.tries, values.workers].map(Number) as [
  number,
  number,
  number,
];
const preset = values['fault-plan'];
if (!Object.hasOwn(presets, preset)) throw new Error(`Unknown fault preset: ${preset}`);
const overrides: Overrides = { faultPlan: presets[preset as keyof typeof presets] };
const target = registry.targets.consensus;
const pool = createPool({
  workers,
  registryUrl: new URL('./shared/consensus-registry.ts', import.meta.url).href,
  registry,
});

/** The distance between the base seeds of two searches. */
const seedStride = 1_000_000;

interface Searched {
  readonly runs: number;
  readonly found: boolean;
  readonly paths: number;
}

try {
  const table = new Table({
    head: ['flaw', 'found (random)', 'runs per detection', 'found (guided)', 'runs per detection'],
    colAligns: ['left', 'right', 'right', 'right', 'right'],
    style: { head: [], border: [] },
  });
  for (const pattern of target.patterns) {
    for (const { name } of pattern.flaws ?? []) {
      if (values.flaw !== undefined && values.flaw !== name) continue;
      const cells = [
        ...cellsOf(await searchAll('buggy', name, false)),
        ...cellsOf(await searchAll('buggy', name, true)),
      ];
      table.push([name, ...cells]);
      console.error(` … ${name}: ${cells.join('  ')}`);
    }
  }
  console.log(`consensus flaws under the ${preset} preset, ${searches} searches of at most ${tries} runs each`);
  console.log(table.toString());
  if (values.flaw === undefined) {
    const flaw = 'commit-old-term';
    const [random, guided] = [await searchAll('fixed', flaw, false), await searchAll('fixed', flaw, true)];
    const mean = (all: readonly Searched[]): string => (sumBy(all, ({ paths }) => paths) / all.length).toFixed(1);
    console.log(`paths covered by the reference after ${tries} runs: ${mean(random)} random, ${mean(guided)} guided`);
  }
} finally {
  await pool.close();
}

function cellsOf(all: readonly Searched[]): string[] {
  const found = all.filter((search) => search.found).length;
  const runs = sumBy(all, (search) => search.runs);
  return [`${found} of ${all.length}`, found === 0 ? `over ${runs}` : (runs / found).toFixed(0)];
}

/** Runs all searches in parallel. Their seeds are fixed, so the results are reproducible. */
async function searchAll(variant: VariantName, flaw: string, guided: boolean): Promise<Searched[]> {
  return Promise.all(
    Array.from({ length: searches }, (_, index) => search(variant, flaw, guided, seedStride * (index + 1))),
  );
}

async function search(variant: VariantName, name: string, guided: boolean, baseSeed: number): Promise<Searched> {
  const pattern = target.patterns.find((entry) => entry.flaws?.some((flaw) => flaw.name === name));
  const flaw = pattern?.flaws?.find((entry) => entry.name === name);
  if (pattern === undefined || flaw === undefined) throw new Error(`consensus has no flaw ${name}`);
  const mutator = createMutator(baseSeed, scenarioOf(flaw, 'sim', overrides));
  const test = testOf(flaw, variant);
  const paths = new Set<number>();
  for (let first = 0; first < tries;) {
    const end = Math.min(tries, mutator.endOf(first));
    const runs = range(first, end).map((run) => ({
      seed: seedOf(baseSeed, run),
      ...defined({ schedule: guided ? mutator.scheduleOf(run) : undefined }),
    }));
    const result = await pool.run({
      kind: 'batch',
      ...namesOf({ target, pattern, test }),
      overrides,
      runs,
      withPaths: true,
    });
    if (result.kind !== 'batch') throw new Error(`${name}: ${JSON.stringify(result)}`);
    for (const path of result.paths?.flat() ?? []) paths.add(path);
    const failing = result.runs.find(({ anomalies }) => anomalies.some((anomaly) => expects(test, anomaly)));
    if (failing !== undefined) return { runs: failing.seed - baseSeed + 1, found: true, paths: paths.size };
    if (guided) mutator.learn(first, result.paths ?? []);
    first = end;
  }
  return { runs: tries, found: false, paths: paths.size };
}
