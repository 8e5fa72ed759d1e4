/**
 * Runs the popular servers of `published/servers` in the simulator. It needs Docker and micromamba, and Maven for Kafka.
 *
 * - `search` (the default) prints each server's verdict, its gaps, and the trials and rounds per minute. A verdict is wrong if it is
 *   no pass, or not the server's true bug.
 * - `repeat` executes each of five seeds twice in one process, and once in a fresh one beside busy ones. The hashes must be the same.
 * - `start` compares the CPU time of a cluster's start with that on containers. The goal is at most twice. It counts all work of
 *   this machine, which must be idle otherwise.
 *
 *   npm run bench -- servers [search|repeat|start] [SERVER ...] [--time 10m] [--seed 1] [--workers 2] [--world sim]
 */
import { parseArgs } from 'node:util';
import { assert } from '../harness/core/util/errors.ts';
import { compareStarts, repeat, search } from './published/servers/measure.ts';
import { prepare } from './published/servers/prepare.ts';
import { servers } from './published/servers/servers.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    time: { type: 'string', default: '10m' },
    seed: { type: 'string', default: '1' },
    workers: { type: 'string', default: '2' },
    world: { type: 'string', default: 'sim' },
  },
});
const parts = new Map([
  ['search', search],
  ['repeat', repeat],
  ['start', compareStarts],
]);
const [first = ''] = positionals;
const measure = parts.get(first) ?? search;
const named = parts.has(first) ? positionals.slice(1) : positionals;
const unknown = named.find((name) => !Object.hasOwn(servers, name));
assert(unknown === undefined, `there is no server \`${unknown}\`. Choose from: ${Object.keys(servers).join(', ')}`);

for (const name of named.length === 0 ? Object.keys(servers) : named) {
  const { text, isRight } = await measure(await prepare(name), values);
  console.log(`${name}: ${text}${isRight ? '' : ' WRONG'}`);
  if (!isRight) process.exitCode = 1;
}
