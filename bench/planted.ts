/**
 * How soon the search finds ordinary Raft mistakes that were planted in two libraries, and how far it shrinks each failure. A failure
 * counts only if its stored steps pass on the control, which has no mistake, under `--timings` seeds. A failure of the control, or a
 * run without a verdict, makes the exit code 1. It needs go, Docker with node:lts-slim for containers, and two idle cores.
 *
 * `--against` instead compares the control with that of another built checkout: leader changes per real minute (goal: 25 times), the
 * controller's CPU time on containers (goal: half), and the time until a partition is in place (goal: 50 ms). It needs GNU time.
 *
 *   npm run bench -- planted [case|control ...] [--library hashicorp|etcd] [--world sim|docker] [--seeds 1,1000001] [--time 3m]
 *     [--timings 10] [--workers 2]
 *   npm run bench -- planted --against BUILT_CLONE [--library hashicorp|etcd] [--seeds 1] [--time 3m]
 */
import { resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { counted } from '../harness/core/measure/format.ts';
import { build, casesOf, libraries } from './planted/build.ts';
import { runCommand, type Searched } from './planted/command.ts';
import { compare } from './planted/compare.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    library: { type: 'string', default: 'hashicorp' },
    world: { type: 'string' },
    // The trials of a search count up from its seed.
    seeds: { type: 'string', default: '1,1000001' },
    time: { type: 'string', default: '3m' },
    timings: { type: 'string' },
    workers: { type: 'string' },
    against: { type: 'string' },
  },
});
const library = libraries.find(({ name }) => name === values.library);
if (library === undefined) {
  throw new Error(
    `There is no library \`${values.library}\`. Choose from: ${libraries.map(({ name }) => name).join(', ')}.`,
  );
}
const all = [...casesOf(library), 'control'];
const unknown = positionals.find((name) => !all.includes(name));
if (unknown !== undefined) throw new Error(`There is no case \`${unknown}\`. Choose from: ${all.join(', ')}.`);
if (
  values.against !== undefined &&
  (positionals[0] ?? values.world ?? values.timings ?? values.workers) !== undefined
) {
  throw new Error('`--against` takes no case, `--world`, `--timings` or `--workers`.');
}
const { world = 'sim', timings = world === 'sim' ? '10' : '3' } = values;
const workers = values.workers === undefined ? [] : ['--workers', values.workers];
const names = positionals.length === 0 ? all : positionals;
const project = build(library);

for (const seed of values.seeds.split(',')) {
  console.log(`Seed ${seed}, ${values.time} for each run:`);
  if (values.against === undefined) await measureAll(seed);
  else await compare(project, resolve(values.against), seed, values.time);
}

async function measureAll(seed: string): Promise<void> {
  let found = 0;
  for (const name of names) found += Number(await measure(name, seed));
  console.log(`${found} of ${names.filter((name) => name !== 'control').length} mistakes found.`);
}

/** Searches one case, and prints the result. Resolves to whether its mistake was found. */
async function measure(name: string, seed: string): Promise<boolean> {
  const words = ['run', 'service/generated', '--search', values.time, '--seed', seed, '--world', world, ...workers];
  const { scenario, log } = await runCommand({ project, name, words });
  const search = scenario?.search;
  const failure = search?.failures[0];
  if (search !== undefined && scenario?.outcome === 'PASS') {
    console.log(`  ${name}: ${name === 'control' ? 'passed' : 'missed'}, ${describeSearch(search)}`);
    return false;
  }
  if (search === undefined || failure === undefined) return reportProblem(`${name}: NO VERDICT`, log);
  if (name === 'control')
    return reportProblem(`control: FAILED, ${describeFailure(failure)}; ${describeSearch(search)}`, log);

  const history = String((failure.shrunk ?? failure).run.replayFile);
  const control = await runCommand({
    project,
    name: 'control',
    words: ['replay', history, '--seeds', timings, '--world', world],
  });
  const outcome = control.scenario?.outcome ?? 'no result';
  if (outcome !== 'PASS') {
    return reportProblem(`${name}: NOT CREDITED, ${describeFailure(failure)}; on the control: ${outcome}`, control.log);
  }
  console.log(`  ${name}: found ${describeFailure(failure)}`);
  return true;
}

function reportProblem(problem: string, log: string): false {
  console.log(`  ${problem}. See ${log}.`);
  process.exitCode = 1;
  return false;
}

function describeSearch({ simulated, trials, inconclusive }: Searched): string {
  const hours = `${(simulated / 3600e9).toFixed(2)} ${world === 'sim' ? 'simulated hours' : 'hours'}`;
  return `${hours} in ${counted(trials, 'trial')} (${inconclusive} inconclusive)`;
}

function describeFailure({ anomaly, foundAfterMs, shrunk }: Searched['failures'][number]): string {
  const found = `${anomaly} after ${Math.round(foundAfterMs / 1000)} s`;
  if (shrunk?.steps === undefined) return `${found}, not shrunk`;
  const size = `${counted(shrunk.steps, 'step')} and ${counted(shrunk.run.operations, 'operation')}`;
  return `${found}, shrunk to ${size} in ${Math.round(Number(shrunk.milliseconds) / 1000)} s`;
}
