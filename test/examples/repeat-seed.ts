/**
 * Runs one seed of the shop in the simulator several times, and prints the SHA-256 of each history and the simulator's hash.
 *
 * Usage: `npx tsx test/examples/repeat-seed.ts <repeats>`
 */
import { findPattern, openProject, testNamed } from '../../controller/lookup.ts';
import { milliseconds, seconds } from '../../harness/core/model/define.ts';
import { replay } from '../../harness/run/replay.ts';
import { installShop } from './installed.ts';

const fault = (nemesis: string, startMs: number, options: Record<string, string | string[]>) => ({
  nemesis,
  options,
  at: milliseconds(startMs),
  lasts: milliseconds(300),
});
/** Each kind of program is killed, so that both servers go through their recovery. */
const schedule = [
  fault('kill', 300, { target: 'db' }),
  fault('kill', 900, { target: 'redis' }),
  fault('kill', 1200, { target: 'api-1' }),
  fault('reset', 1600, { between: ['api', 'db'] }),
];

const { registry } = await openProject(installShop(), undefined);
const chosen = findPattern(registry, 'shop/actions-kill');
const [duration, rate] = [seconds(2), 20];
for (let left = Number(process.argv[2]); left > 0; left--) {
  const { run, digest } = await replay({
    ...chosen,
    test: testNamed(chosen, undefined),
    world: 'sim',
    seed: 1,
    schedule,
    overrides: { duration, rate },
    load: { duration, rate, failover: true },
    registries: registry,
  });
  console.log(digest, run.hash, `${run.faults} faults`);
}
