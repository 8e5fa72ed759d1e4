/**
 * Runs the popular servers of `published/servers` in the simulator. It needs Docker and micromamba, and Maven for Kafka.
 *
 * - `search` (the default) prints each server's verdict, its gaps, and the trials and rounds per minute. A verdict is wrong if it is
 *   no pass, or not the server's true bug.
 * - `repeat` executes a trial on each of three seeds twice in one process, and once in a fresh one beside busy ones. The hashes must be the same.
 * - `speed` plays `rounds.yaml` on the ten known families and Garage. It prints the CPU time of a trial and of its start, the share of
 *   the servers' processes, and the faults per minute of one core. It compares that with one cluster on containers, unless you give
 *   `--world sim`, and with the built checkout in `--against`. The goal is five times the faults of containers.
 *
 *   npm run bench -- servers [search|repeat] [SERVER ...] [--time 10m] [--seed 1] [--workers 2] [--world sim]
 *   npm run bench -- servers speed [SERVER ...] [--against FOLDER] [--seed 1] [--seeds 8] [--runs 1] [--world sim]
 */
import { parseArgs } from 'node:util';
import { assert } from '../harness/core/util/errors.ts';
import { repeat, search } from './published/servers/measure.ts';
import { prepare } from './published/servers/prepare.ts';
import { servers, timedServers } from './published/servers/servers.ts';
import { compareSpeeds } from './published/servers/speed.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    time: { type: 'string', default: '10m' },
    seed: { type: 'string', default: '1' },
    seeds: { type: 'string', default: '8' },
    runs: { type: 'string', default: '1' },
    workers: { type: 'string', default: '2' },
    world: { type: 'string' },
    against: { type: 'string' },
  },
});
const [first = ''] = positionals;
const named = ['search', 'repeat', 'speed'].includes(first) ? positionals.slice(1) : positionals;
const unknown = named.find((name) => !Object.hasOwn(servers, name));
assert(unknown === undefined, `there is no server \`${unknown}\`. Choose from: ${Object.keys(servers).join(', ')}`);

if (first === 'speed') await compareSpeeds(named.length === 0 ? timedServers : named, values);
else {
  const measure = first === 'repeat' ? repeat : search;
  for (const name of named.length === 0 ? Object.keys(servers) : named) {
    const { text, isRight } = await measure(await prepare(name), { world: 'sim', ...values });
    console.log(`${name}: ${text}${isRight ? '' : ' WRONG'}`);
    if (!isRight) process.exitCode = 1;
  }
}
