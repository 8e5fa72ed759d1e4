/**
 * How small a failure becomes: for each flaw of a target the first seeds that convict it are shrunk, and what is left is
 * told. `npm run bench:shrink -- [--target consensus] [--scripts 3] [--limit 10] [--flaw name] [--operations 9]`,
 * the limit in seconds for each script.
 *
 * It is one thread, since what is measured is how long a person waits for one script. The exit code is 1
 * where a script has more operations than that, three faults or more, or was not finished within the limit.
 */
import { parseArgs } from 'node:util';
import Table from 'cli-table3';
import type { FailurePattern, Flaw, Target } from '../harness/core/model/target.ts';
import { seedText } from '../harness/core/util/random.ts';
import { type FullRunResult, runOnce } from '../harness/run/run.ts';
import { scenarioOf, variantOf } from '../harness/run/run-config.ts';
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
if (!(values.target in targets)) throw new Error(`There is no target ${values.target}: \`pitchpole list\` names them.`);
const target: Target = targets[values.target as keyof typeof targets];
const [scripts, limit] = [Number(values.scripts), Number(values.limit)];
/** A script is small with fewer than these. */
const bounds = { operations: Number(values.operations) + 1, faults: 3 };
const tries = 1000;

const table = new Table({
  head: ['flaw', 'seed', 'operations', 'faults', 'nodes', 'runs', 'seconds', ''],
  colAligns: ['left', 'left', 'right', 'right', 'right', 'right', 'right', 'left'],
  style: { head: [], border: [] },
});
let [told, small] = [0, 0];
for (const pattern of target.patterns) {
  for (const flaw of pattern.flaws) {
    if (values.flaw === undefined || values.flaw === flaw.name) await shrinkAll(pattern, flaw);
  }
}
console.log(table.toString());
console.log(
  `${small} of ${told} scripts have under ${bounds.operations} operations and ${bounds.faults} faults, within ${limit} s`,
);
process.exitCode = told > 0 && small === told ? 0 : 1;

async function shrinkAll(pattern: FailurePattern, flaw: Flaw): Promise<void> {
  let found = 0;
  for (let seed = 1; seed <= tries && found < scripts; seed++) {
    const run = await runOnce({ ...plan(pattern, flaw), seed, world: 'sim' });
    const anomaly = run.anomalies.find((name) => flaw.expect.includes(name));
    if (anomaly === undefined) continue;
    found++;
    told++;
    table.push(await scriptFor(pattern, flaw, run, anomaly));
  }
  if (found > 0) return;
  told++;
  table.push([flaw.name, `none of ${tries}`, '', '', '', '', '', 'not found']);
}

async function scriptFor(pattern: FailurePattern, flaw: Flaw, run: FullRunResult, anomaly: string): Promise<string[]> {
  const { history } = run;
  const shrunk = await shrink({ ...plan(pattern, flaw), history, anomaly, limitMs: limit * 1000 });
  const name = [flaw.name, seedText(run.seed)];
  if (shrunk === undefined) return [...name, '', '', '', '', '', 'does not fail when it is told'];
  const { seeded, runs, milliseconds, finished } = shrunk;
  const [operations, faults] = [seeded.story.operations.length, seeded.schedule.length];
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
  const variant = variantOf(target, flaw, scenario, 'flawed');
  return { target, pattern, flaw, twin: 'flawed', scenario, variant, registries: { nemeses, workloads } } as const;
}
