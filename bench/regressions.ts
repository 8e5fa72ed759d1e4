/**
 * Whether the search in the simulator still finds the published and planted bugs of the regression list. Each bug has a budget of
 * trials. A bug that does not show with its own anomaly, or that cannot be built or run, makes the exit code 1. It needs go,
 * micromamba, and Docker with node:lts-slim.
 *
 *   npm run bench -- regressions [case ...] [--seeds 1,1000001] [--workers 2]
 */
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import pLimit from 'p-limit';
import { identityOfCrash } from '../harness/core/exemptions/fatal-exits.ts';
import { counted } from '../harness/core/measure/format.ts';
import { provideImages } from '../test/examples/images.ts';
import { runCommand } from './planted/command.ts';
import { type Regression, regressions } from './regressions/bugs.ts';
import { type Attempt, hunt } from './regressions/hunt.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    // The trials count up from each seed.
    seeds: { type: 'string', default: '1' },
    workers: { type: 'string', default: String(availableParallelism()) },
  },
});
const names = regressions.map(({ name }) => name);
const unknown = positionals.find((name) => !names.includes(name));
if (unknown !== undefined) throw new Error(`There is no case \`${unknown}\`. Choose from: ${names.join(', ')}.`);
const bugs = regressions.filter(({ name }) => positionals.length === 0 || positionals.includes(name));
const projects = new Map<Regression, string>();

await provideImages(['node:lts-slim'], console.log);
for (const seed of values.seeds.split(',')) {
  console.log(`Seed ${seed}:`);
  const results = await pLimit(Number(values.workers)).map(bugs, (bug) => measure(bug, Number(seed)));
  const found = results.filter((isFound) => isFound).length;
  console.log(`${found} of ${counted(bugs.length, 'bug')} found.`);
  if (found < bugs.length) process.exitCode = 1;
}

/** Searches for one bug, and prints the result. Resolves to whether it was found. */
async function measure(bug: Regression, firstSeed: number): Promise<boolean> {
  let project: string;
  try {
    project = projects.get(bug) ?? bug.prepare();
    projects.set(bug, project);
  } catch (error) {
    console.log(`  ${bug.name}: NOT BUILT. ${String(error)}`);
    return false;
  }
  const startedAt = performance.now();
  const { outcome, trials, anomalies, log } = await hunt(bug, firstSeed, (seed) => search(bug, project, seed));
  const effort = `${trials} of ${bug.trials} trials and ${Math.round((performance.now() - startedAt) / 1000)} s`;
  if (outcome === 'found') console.log(`  ${bug.name}: found ${anomalies.join(', ')} after ${effort}`);
  else {
    const others = anomalies.length === 0 ? '' : ` Other failures: ${anomalies.join(', ')}.`;
    console.log(`  ${bug.name}: ${outcome} after ${effort}. It needs ${bug.needs}.${others} See ${log}.`);
  }
  return outcome === 'found';
}

/** With one worker, the trials do not depend on which of them ends first. */
async function search(
  { name, scenario: wanted = 'generated' }: Regression,
  project: string,
  seed: number,
): Promise<Attempt> {
  const flags = ['--world', 'sim', '--search', '5m', '--workers', '1', '--shrink-for', '0', '--skip-coverage'];
  const words = ['run', 'service/generated', '--scenario', wanted, ...flags, '--seed', String(seed)];
  const { scenario, log } = await runCommand({ project, name, words });
  const searched = scenario?.outcome === 'ERROR' ? undefined : scenario?.search;
  return {
    trials: searched?.trials ?? 0,
    anomalies: searched?.failures.flatMap(({ run, signature }) => [...run.anomalies, ...crashIdOf(signature)]) ?? [],
    log,
  };
}

function crashIdOf(signature: string | undefined): string[] {
  return signature === undefined ? [] : [identityOfCrash(signature).id];
}
