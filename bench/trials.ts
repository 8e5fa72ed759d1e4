/**
 * Performs the same simulated trials twice, in turns, and compares their hashes and their CPU time. The baseline does not watch
 * which functions are reached, and the hashes must then be the same. The goal is at most 5% more CPU time.
 *
 * With `--against`, the baseline is another built checkout, and the goal is at most 10% more for each trial. Hashes may then differ.
 * Without a config, this takes the control of `planted`, which needs Go.
 *
 *   npm run bench -- trials [CONFIG] [--target service] [--seeds 20] [--against BUILT_CLONE]
 */

import { once } from 'node:events';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { sumBy } from 'es-toolkit';
import type { WorkerMessage } from '../controller/suite/workers/worker.ts';
import type { ProgramHits } from '../harness/core/model/world.ts';
import { assert } from '../harness/core/util/errors.ts';
import { noEffort } from '../harness/loop/search/cost.ts';
import type { Task, TaskResult } from '../harness/loop/workers/task.ts';
import { startThread } from '../harness/loop/workers/thread.ts';
import { createActivity } from '../harness/worlds/sim/activity.ts';
import { root } from '../test/testing/program.ts';
import { build, type Library, libraries } from './planted/build.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    target: { type: 'string', default: 'service' },
    seeds: { type: 'string', default: '20' },
    against: { type: 'string' },
  },
});
const config = positionals[0] === undefined ? copyOfPlanted() : resolve(positionals[0]);
const baseline = performerIn(resolve(values.against ?? root));
const current = performerIn(root);

// The first trial of a thread compiles its code, and is not counted.
await baseline(0);
await current(0);
let hits: readonly ProgramHits[] = [];
let [baselineMs, currentMs, equal] = [0, 0, 0];
const seeds = Number(values.seeds);
for (let seed = 1; seed <= seeds; seed++) {
  const before = await baseline(seed);
  const now = await current(seed, hits);
  hits = now.hits ?? [];
  baselineMs += before.cpuMs;
  currentMs += now.cpuMs;
  equal += Number(now.run.hash !== undefined && now.run.hash === before.run.hash);
}
const reached = sumBy(hits, ({ functions }) => functions.length);
const times = `${(currentMs / baselineMs).toFixed(3)} times the baseline's CPU time of ${(baselineMs / 1000).toFixed(1)} s`;
console.log(`${equal} of ${seeds} hashes are the same. ${reached} functions were reached, in ${times}.`);
process.exit(equal === seeds || values.against !== undefined ? 0 : 1);

/** Outside this checkout, the config imports the pitchpole that runs it. */
function copyOfPlanted(): string {
  const [built, copy] = [
    build(libraries.find(({ name }) => name === 'etcd') as Library),
    mkdtempSync(join(tmpdir(), 'pitchpole-bench-')),
  ];
  process.on('exit', () => rmSync(copy, { recursive: true }));
  for (const name of ['app', 'pitchpole.config.ts']) cpSync(join(built, name), join(copy, name), { recursive: true });
  return join(copy, 'pitchpole.config.ts');
}

type Measured = Extract<TaskResult, { kind: 'trial' }> & { readonly cpuMs: number };

/** Starts a worker thread of a built checkout. */
function performerIn(checkout: string): (seed: number, known?: readonly ProgramHits[]) => Promise<Measured> {
  const urlOf = (path: string): URL => pathToFileURL(join(checkout, 'dist', path));
  const registry = `${urlOf('controller/registry.js')}?${new URLSearchParams({ config, builtIn: 'false' })}`;
  const data = { registry, activity: createActivity() };
  const worker = startThread(urlOf('controller/suite/workers/worker.js'), data, { maxYoungGenerationSizeMb: 128 });
  const { target } = values;
  return async (seed, known) => {
    const names = { target, pattern: `${target}/generated`, test: 'generated' } as const;
    const task: Task = { kind: 'trial', ...names, overrides: { isTrial: true }, seed, peers: noEffort };
    const startMs = cpuMs();
    worker.postMessage({ ...task, hits: known });
    for (;;) {
      const [message] = (await once(worker, 'message')) as [WorkerMessage];
      if ('progress' in message) continue;
      assert('result' in message && message.result.kind === 'trial', `seed ${seed}: ${JSON.stringify(message)}`);
      return { ...message.result, cpuMs: cpuMs() - startMs };
    }
  };
}

/** Of this process, and of the simulated programs that have ended. */
function cpuMs(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8')
    .replace(/^.*\) /, '')
    .split(' ');
  return 10 * sumBy(fields.slice(11, 15), (ticks) => Number(ticks));
}
