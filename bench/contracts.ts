/**
 * How many of the catalogue's flaws the contracts find from outside, and whether a fixed variant ever fails.
 * A flaw counts as found if at least four runs of five fail.
 *
 *   npm run bench -- contracts [mechanism ...] [--seeds 5] [--stretch 3] [--no-hooks] [--flaw NAME] [--scenario NAME] [--verbose]
 */
import { parseArgs } from 'node:util';
import type { Target } from '../targets/catalogue/flaws.ts';
import { targets } from '../targets/catalogue.ts';
import { contracts } from '../workloads/contracts/index.ts';
import { type Attempt, adapterOf, detect, flawsOf, type ScenarioResult } from './contracts/detect.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seeds: { type: 'string', default: '5' },
    stretch: { type: 'string', default: '1' },
    'no-hooks': { type: 'boolean', default: false },
    flaw: { type: 'string' },
    scenario: { type: 'string' },
    verbose: { type: 'boolean', default: false },
  },
});
const seeds = Number(values.seeds);
const total = { flaws: 0, found: 0, named: 0, fixedRuns: 0, falseAlarms: 0, inconclusive: 0 };

const hasFailed = ({ outcome }: ScenarioResult): boolean => outcome === 'failed';
const isReliable = ({ length }: readonly unknown[]): boolean => length >= 0.8 * seeds;

for (const name of positionals.length > 0 ? positionals : contracts.keys()) {
  const reference = Object.values<Target>(targets).find((target) => target.name === name && contracts.has(name));
  if (reference === undefined)
    throw new Error(`There is no contract \`${name}\`. Choose from: ${[...contracts.keys()].join(', ')}.`);
  await measure(reference);
}
console.log(`\n${total.found} of ${total.flaws} flaws found, ${total.named} of them under their own pattern.`);
console.log(
  `Fixed variants: ${total.falseAlarms} of ${total.fixedRuns} runs failed, ${total.inconclusive} were inconclusive.`,
);
if (total.falseAlarms > 0) process.exitCode = 1;

async function measure(reference: Target): Promise<void> {
  const { misses } = await adapterOf(reference);
  const flaws = flawsOf(reference).filter(({ flaw }) => flaw.name === (values.flaw ?? flaw.name));
  for (const { pattern, flaw } of flaws) {
    const runs = await onEachSeed(reference, { flaw, isBuggy: true });
    const found = runs.filter((results) => results.some(hasFailed));
    const named = runs.filter((results) => results.some((one) => one.pattern === pattern && one.namesPattern));
    const open = runs.filter(
      (results) => !found.includes(results) && results.some(({ outcome }) => outcome !== 'passed'),
    );
    total.flaws++;
    total.found += Number(isReliable(found));
    total.named += Number(isReliable(named));
    const by = [
      ...new Set(
        found
          .flat()
          .filter(hasFailed)
          .map(({ scenario }) => scenario),
      ),
    ].join(', ');
    const counts = `found ${found.length}/${seeds}, named ${named.length}, inconclusive ${open.length}`;
    const remark = isReliable(found) ? by : `MISSED: ${misses[flaw.name] ?? 'not explained'}`;
    console.log(`${`${pattern} ${flaw.name}`.padEnd(56)} ${counts}  ${remark}`);
  }
  // Flaws with the same settings have the same fixed variant, and a seed gives the same run.
  for (const flaw of new Map(flaws.map(({ flaw }) => [JSON.stringify(flaw.scenario.settings), flaw])).values()) {
    const results = (await onEachSeed(reference, { flaw })).flat();
    total.fixedRuns += results.length;
    total.falseAlarms += results.filter(hasFailed).length;
    total.inconclusive += results.filter(({ outcome }) => outcome === 'inconclusive').length;
  }
}

async function onEachSeed(reference: Target, variant: Pick<Attempt, 'flaw' | 'isBuggy'>) {
  const options = { stretch: Number(values.stretch), withHooks: !values['no-hooks'], scenario: values.scenario };
  const runs: (readonly ScenarioResult[])[] = [];
  for (let seed = 1; seed <= seeds; seed++) {
    const results = await detect(reference, { ...variant, ...options, seed });
    runs.push(results);
    const label = `${variant.flaw?.name}, ${variant.isBuggy ? 'buggy' : 'fixed'}, seed ${seed}`;
    for (const { scenario, outcome, because } of values.verbose || !variant.isBuggy ? results : []) {
      if (outcome !== 'passed') console.log(`  ${label}: ${scenario} ${outcome}: ${because}`);
    }
  }
  return runs;
}
