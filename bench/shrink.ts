/**
 * Shrinks the first failing seeds of each flaw of a target and prints the size of the resulting scripts.
 *
 * Usage: `npm run bench -- shrink [--target consensus] [--scripts 3] [--limit 10] [--flaw name] [--operations 9]`
 *
 * It uses one thread, to measure how long a user waits for one script. Exits with code 1 if a script has more than
 * `--operations` operations or more than two faults, or takes longer than `--limit` seconds to shrink.
 */

import { parseArgs } from 'node:util';
import Table from 'cli-table3';
import type { FailurePattern, Flaw, Target } from '../harness/core/model/target.ts';
import { testOf } from '../harness/core/test/test.ts';
import { seedText } from '../harness/core/util/random.ts';
import { type FullRunResult, runOnce } from '../harness/run/run.ts';
import { scenarioOf, settingsOf } from '../harness/run/run-config.ts';
import { shrink } from '../harness/suite/shrink/shrink.ts';
import { nemeses, targets, workloads } from '../targets/catalogue.ts';

const { values } = parseArgs({
  options: {
    target: { type: 'string', default: 'consensus' },
    operations: { type: 'string', default: '9' },
    scripts: { type: 'string', default: '3' },
    limit: { type: 'string', default: '10' },
    flaw: { type: 'string' },
  },
});
if (!(values.target in targets)) throw new Error(`Unknown target: ${values.target}. See \`pitchpole list\`.`);
const target: Target = targets[values.target as keyof typeof targets];
const [scripts, limit] = [Number(values.scripts), Number(values.limit)];
/** Exclusive limits for a script to count as small. */
const bounds = { operations: Number(values.operations) + 1, faults: 3 };
const tries = 1000;

const table = new Table({
  head: ['flaw', 'seed', 'operations', 'faults', 'nodes', 'runs', 'seconds', ''],
  colAligns: ['left', 'left', 'right', 'right', 'right', 'right', 'right', 'left'],
  style: { head: [], border: [] },
});
let [total, small] = [0, 0];
for (const pattern of target.patterns) {
  for (const flaw of pattern.flaws) {
    if (values.flaw === undefined || values.flaw === flaw.name) await shrinkAll(pattern, flaw);
  }
}
console.log(table.toString());
console.log(
  `${small} of ${total} scripts have under ${bounds.operations} operations and ${bounds.faults} faults, within ${limit} s`,
);
process.exitCode = total > 0 && small === total ? 0 : 1;

async function shrinkAll(pattern: FailurePattern, flaw: Flaw): Promise<void> {
  let found = 0;
  for (let seed = 1; seed <= tries && found < scripts; seed++) {
    const run = await runOnce({ ...plan(pattern, flaw), seed, world: 'sim' });
    const anomaly = run.anomalies.find((name) => flaw.expect.includes(name));
    if (anomaly === undefined) continue;
    found++;
    total++;
    table.push(await scriptFor(pattern, flaw, run, anomaly));
  }
  if (found > 0) return;
  total++;
  table.push([flaw.name, `none of ${tries}`, '', '', '', '', '', 'not found']);
}

async function scriptFor(pattern: FailurePattern, flaw: Flaw, run: FullRunResult, anomaly: string): Promise<string[]> {
  const { history } = run;
  const shrunk = await shrink({ ...plan(pattern, flaw), history, anomaly, limitMs: limit * 1000 });
  const name = [flaw.name, seedText(run.seed)];
  if (shrunk === undefined) return [...name, '', '', '', '', '', 'does not fail as a script'];
  const { seeded, runs, milliseconds, finished } = shrunk;
  const [operations, faults] = [seeded.script.operations.length, seeded.schedule.length];
  const meets = finished && operations < bounds.operations && faults < bounds.faults;
  if (meets) small++;
  return [
    ...name,
    `${run.operations} → ${operations}`,
    `${run.faults} → ${faults}`,
    `${history.header.nodes.length} → ${seeded.nodes}`,
    String(runs),
    (milliseconds / 1000).toFixed(1),
    meets ? anomaly : finished ? 'too large' : 'not finished',
  ];
}

function plan(pattern: FailurePattern, flaw: Flaw) {
  const scenario = scenarioOf(flaw, 'sim');
  const settings = settingsOf(target, testOf(flaw, 'flawed'), scenario);
  return {
    target,
    pattern,
    test: testOf(flaw, 'flawed'),
    variant: 'flawed',
    scenario,
    settings,
    registries: { nemeses, workloads },
  } as const;
}
