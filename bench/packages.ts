/**
 * Measures the share of seeds that find each published bug of `targets/packages`, and runs the fixed versions on the same seeds.
 *
 * Usage: `npm run bench -- packages [seeds] [package or pattern ...]`
 */

import { selectPatterns } from '../controller/lookup.ts';
import { registryOf } from '../controller/registry.ts';
import { runOnce } from '../harness/run/run.ts';
import { runConfigOf } from '../harness/run/run-config.ts';
import { testsOf, variantsOf } from '../targets/catalogue/tests.ts';

const [count = '100', ...filters] = process.argv.slice(2);
const seeds = Array.from({ length: Number(count) }, (_, index) => index + 1);
const registries = registryOf({});

for (const { target, pattern } of selectPatterns(registries, filters.length > 0 ? filters : ['packages'], undefined)) {
  for (const listed of testsOf(pattern)) {
    for (const test of variantsOf(listed, 'both')) {
      const config = runConfigOf({ target, pattern, test }, 'sim');
      const seedsByResult = new Map<string, number[]>();
      const startedAt = performance.now();
      for (const seed of seeds) {
        const { valid, anomalies } = await runOnce({ ...config, seed, registries });
        for (const result of anomalies.length > 0 ? anomalies : [valid]) {
          seedsByResult.set(result, [...(seedsByResult.get(result) ?? []), seed]);
        }
      }
      const runMs = Math.round((performance.now() - startedAt) / seeds.length);
      const results = [...seedsByResult].map(([result, found]) =>
        result === 'valid' ? `valid ${found.length}` : `${result} ${found.length} (first seed: ${found[0]})`,
      );
      console.log(`${pattern.id} ${config.settings.version}, ${runMs} ms a run: ${results.sort().join(', ')}`);
    }
  }
}
