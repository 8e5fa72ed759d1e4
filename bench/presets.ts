/**
 * Runs the reference mechanisms under the `moderate` and `severe` presets and prints their lowest success rate. Exits with
 * code 1 if a run fails.
 *
 * Usage: `npm run bench -- presets [mechanism …] [--seeds 500] [--from 1]`
 *
 * `pitchpole run --fault-plan` gives all scenarios of a mechanism the same seeds, and so the same faults. Here each seed goes
 * to one scenario, so every run has different faults.
 */

import { parseArgs } from 'node:util';
import { percent } from '../harness/core/measure/format.ts';
import { seedText } from '../harness/core/util/random.ts';
import { runOnce } from '../harness/run/run.ts';
import { runConfigOf } from '../harness/run/run-config.ts';
import { presets } from '../nemeses/presets.ts';
import type { Target } from '../targets/catalogue/flaws.ts';
import { testsOf } from '../targets/catalogue/tests.ts';
import { nemeses, targets, workloads } from '../targets/catalogue.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { seeds: { type: 'string', default: '500' }, from: { type: 'string', default: '1' } },
});
const [seeds, from] = [Number(values.seeds), Number(values.from)];
const mechanisms = Object.values<Target>(targets).filter(({ kind }) => kind === 'mechanism');

for (const target of positionals.length === 0 ? mechanisms : positionals.map(named))
  for (const preset of ['moderate', 'severe'] as const) await drive(target, preset);

function named(name: string): Target {
  const found = mechanisms.find((target) => target.name === name);
  if (found === undefined) throw new Error(`Unknown mechanism: ${name}. See \`pitchpole list\`.`);
  return found;
}

async function drive(target: Target, preset: keyof typeof presets): Promise<void> {
  const tests = target.patterns.flatMap((pattern) => testsOf(pattern).map((test) => ({ target, pattern, test })));
  const count = { valid: 0, unknown: 0, invalid: 0 };
  let lowestSuccessRate = 1;
  for (let seed = from; seed < from + seeds; seed++) {
    const test = tests[seed % tests.length] as (typeof tests)[number];
    const config = runConfigOf(test, 'sim', { faultPlan: presets[preset] });
    const { valid, anomalies, served = 1 } = await runOnce({ ...config, seed, registries: { workloads, nemeses } });
    count[valid]++;
    if (valid === 'valid') lowestSuccessRate = Math.min(lowestSuccessRate, served);
    if (valid !== 'invalid') continue;
    const replay = `${test.pattern.id} --flaw ${test.test.name} --variant fixed --seed ${seedText(seed)} --fault-plan ${preset}`;
    console.log(`  ${anomalies.join(', ')}: npx pitchpole replay ${replay}`);
    process.exitCode = 1;
  }
  const share = count.valid === 0 ? '' : ` (lowest success rate: ${percent(lowestSuccessRate)})`;
  console.log(
    `${target.name} under ${preset} faults: ${count.valid} passed${share}, ${count.unknown} inconclusive, ${count.invalid} failed`,
  );
}
