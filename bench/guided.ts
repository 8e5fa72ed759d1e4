/**
 * Whether guided search finds more: consensus is searched twice over the same seeds, once with faults that are all drawn afresh and
 * once with `--guided`, and both are told side by side. First each flaw under faults that are not aimed at it, where some are
 * rare; then how many paths from mark to mark the reference has taken.
 * `npm run bench:guided search -- [--fault-plan gale] [--searches 5] [--tries 500] [--flaw name] [--workers 2]`.
 *
 * A search that finds nothing counts with all its runs, so the figure is runs for each conviction and no mean.
 */
import { parseArgs } from 'node:util';
import Table from 'cli-table3';
import { flawsOf, type Overrides, scenarioOf, seedOf } from '../harness/run/run-config.ts';
import { createMutator } from '../harness/suite/search/corpus.ts';
import { createPool, defaultWorkers } from '../harness/suite/workers/pool.ts';
import type { Task, TaskResult } from '../harness/suite/workers/task.ts';
import { presets } from '../nemeses/presets.ts';
import * as registry from './hurricane-registry.ts';

const { values } = parseArgs({
  options: {
    weather: { type: 'string', default: 'gale' },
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
if (!Object.hasOwn(presets, values.weather)) throw new Error(`there is no fault plan ${values.weather}`);
const overrides: Overrides = { weather: presets[values.weather as keyof typeof presets] };
const target = registry.targets.consensus;
const pool = createPool({ workers, registryUrl: new URL('./hurricane-registry.ts', import.meta.url).href, registry });

/** Base seeds of the searches lie so far apart. */
const apart = 1_000_000;

interface Searched {
  readonly runs: number;
  readonly found: boolean;
  readonly paths: number;
}

try {
  const table = new Table({
    head: ['flaw', 'found afresh', 'runs for each', 'found guided', 'runs for each'],
    colAligns: ['left', 'right', 'right', 'right', 'right'],
    style: { head: [], border: [] },
  });
  for (const pattern of target.patterns) {
    for (const { name } of pattern.flaws) {
      if (values.flaw !== undefined && values.flaw !== name) continue;
      const [afresh, bred] = [await searchAll('search', name, false), await searchAll('search', name, true)];
      table.push([name, ...told(afresh), ...told(bred)]);
      console.error(` … ${name}: ${[...told(afresh), ...told(bred)].join('  ')}`);
    }
  }
  console.log(`each flaw of consensus under ${values.weather}, ${searches} searches of at most ${tries} runs`);
  console.log(table.toString());
  if (values.flaw === undefined) {
    const of = 'commit-old-term';
    const [afresh, bred] = [await searchAll('acquit', of, false), await searchAll('acquit', of, true)];
    const mean = (all: readonly Searched[]): string =>
      (all.reduce((sum, { paths }) => sum + paths, 0) / all.length).toFixed(1);
    console.log(`paths of the reference after ${tries} runs: ${mean(afresh)} afresh, ${mean(bred)} guided`);
  }
} finally {
  await pool.close();
}

function told(all: readonly Searched[]): string[] {
  const found = all.filter((search) => search.found).length;
  const runs = all.reduce((sum, search) => sum + search.runs, 0);
  return [`${found} of ${all.length}`, found === 0 ? `over ${runs}` : (runs / found).toFixed(0)];
}

/** The same searches whoever asks: number by number, as many at a time as there are workers. */
async function searchAll(kind: 'search' | 'acquit', flaw: string, guided: boolean): Promise<Searched[]> {
  return Promise.all(Array.from({ length: searches }, (_, number) => search(kind, flaw, guided, apart * (number + 1))));
}

async function search(kind: 'search' | 'acquit', name: string, guided: boolean, baseSeed: number): Promise<Searched> {
  const pattern = target.patterns.find((one) => flawsOf(one).some((flaw) => flaw.name === name));
  const flaw = pattern?.flaws.find((one) => one.name === name);
  if (pattern === undefined || flaw === undefined) throw new Error(`consensus has no flaw ${name}`);
  const mutator = createMutator(baseSeed, scenarioOf(flaw, 'sim', overrides));
  const paths = new Set<number>();
  for (let first = 0; first < tries; ) {
    const end = Math.min(tries, mutator.endOf(first));
    const runs = Array.from({ length: end - first }, (_, index) => first + index);
    const bred = runs.flatMap((run) => {
      const schedule = guided ? mutator.scheduleOf(run) : undefined;
      return schedule === undefined ? [] : [[seedOf(baseSeed, run), schedule] as const];
    });
    const task: Task = {
      ...{ kind, target: target.name, pattern: pattern.id, flaw: name, overrides },
      ...{ seeds: runs.map((run) => seedOf(baseSeed, run)), bred: Object.fromEntries(bred) },
    };
    const result: TaskResult = await pool.run(task);
    if (result.kind !== 'search' && result.kind !== 'acquit') throw new Error(`${name}: ${JSON.stringify(result)}`);
    for (const path of result.paths?.flat() ?? []) paths.add(path);
    // Under fault plan that is not its own a flaw may be convicted while the document's signal stays silent.
    const convicted = result.kind === 'search' ? [result.found, result.silent].flatMap((run) => run?.seed ?? []) : [];
    if (convicted.length > 0) {
      return { runs: Math.min(...convicted) - baseSeed + 1, found: true, paths: paths.size };
    }
    if (guided) mutator.learn(first, result.paths ?? []);
    first = end;
  }
  return { runs: tries, found: false, paths: paths.size };
}
