/**
 * Starts and stops a service's containers several times, and prints how long each phase took.
 *
 * Usage: `npm run bench -- start-up [--runs 3] [--config <file>]`. It takes the first target of the config file. Default: the
 * example shop, whose images must be built (`npx tsx test/examples/build.ts shop`).
 */
import { loadavg } from 'node:os';
import { basename, dirname } from 'node:path';
import { parseArgs } from 'node:util';
import { openProject } from '../controller/lookup.ts';
import { createRecorder } from '../harness/core/history/history.ts';
import type { HistoryHeader } from '../harness/core/model/types.ts';
import { assert } from '../harness/core/util/errors.ts';
import { createDockerWorld } from '../harness/worlds/docker/world.ts';

const { runs, config } = parseArgs({
  options: {
    runs: { type: 'string', default: '3' },
    config: { type: 'string', default: 'examples/shop/pitchpole.config.ts' },
  },
}).values;
// A config file may name its Compose files relative to the working directory.
process.chdir(dirname(config));
const [target] = Object.values((await openProject(process.cwd(), basename(config), [])).registry.targets);
assert(target !== undefined, `${config} has no target`);
const roles = target.roles(target.defaultNodes);

for (let seed = 1; seed <= Number(runs); seed++) {
  const header = { nodes: Object.keys(roles), schedule: [] } as unknown as HistoryHeader;
  const world = await createDockerWorld({
    target,
    variant: target.reference,
    roles,
    seed,
    recorder: createRecorder(header),
    messages: false,
    onTimed: (what, { describe }) => console.log(`${what} in ${describe()}`),
  });
  await world.close();
  console.log(`load average: ${loadavg()[0]?.toFixed(1)}`);
}
