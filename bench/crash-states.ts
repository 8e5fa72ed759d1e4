/**
 * How many crash states a second `crash-states` tries on bbolt in a container, and how the memory of its plan grows with the
 * recording. The goal for ten times the file operations is at most ten times the memory. It needs Docker and go.
 *
 *   npm run bench -- crash-states
 */

import { execFileSync } from 'node:child_process';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { sumBy } from 'es-toolkit';
import type { SuiteResult } from '../api/index.ts';
import { historyOf } from '../checkers/lib/history.fixture.ts';
import { TraceBuilder, upTo } from '../harness/core/disks/disks.fixture.ts';
import { assert } from '../harness/core/util/errors.ts';
import { createRandom } from '../harness/core/util/random.ts';
import { plan } from '../harness/crash-states/plan.ts';
import { recordingOf } from '../harness/crash-states/recording.ts';
import type { PlayedMove } from '../harness/crash-states/script.ts';
import { provideImages } from '../test/examples/images.ts';
import { program } from '../test/testing/program.ts';
import { type Case, readCases } from './published/case.ts';
import { install } from './published/install.ts';

setFlagsFromString('--expose-gc');
const collectGarbage: () => void = runInNewContext('gc');

await peakBytes(100);
for (const writes of [100, 1000]) {
  const bytes = await peakBytes(writes);
  const heap = (liveBytes() + bytes) / 2 ** 20;
  console.log(
    `Plan of ${writes} writes: ${(bytes / writes / 1024).toFixed(1)} KiB for each, in a heap of ${heap.toFixed(1)} MiB.`,
  );
}

await provideImages(['node:lts-slim'], console.log);
const { project } = install(readCases().find(({ name }) => name === 'control-bbolt') as Case, 'fixed');
const words = [program, 'run', 'service/crash-states', '--seed', '1', '--json'];
const result: SuiteResult = JSON.parse(execFileSync(process.execPath, words, { cwd: project, encoding: 'utf8' }));
const points = result.findings.flatMap(({ tests }) => tests).flatMap(({ sweep }) => sweep?.points ?? []);
const crashes = points.filter(({ fault }) => fault !== 'disk-full');
const states = sumBy(crashes, (point) => point.states?.tried ?? 0);
const seconds = sumBy(crashes, ({ milliseconds = 0 }) => milliseconds / 1000);
console.log(
  `bbolt: ${states} states in ${seconds.toFixed(1)} s, ${(states / seconds).toFixed(1)} a second. The whole run took ${(result.milliseconds / 1000).toFixed(1)} s.`,
);

/** Of the trace and the plan of a store that appends to a log, syncs it, and updates a table without a sync. */
async function peakBytes(writes: number): Promise<number> {
  const trace = new TraceBuilder().create('./log').create('./table').sync('.');
  const steps = upTo(writes).map((number): PlayedMove => {
    const from = trace.operations.length + 0.6;
    trace
      .write('./log', 2 * number, 2)
      .sync('./log')
      .write('./table', number % 16)
      .send();
    return { move: 'add', from, to: trace.operations.length + 0.4 };
  });
  // As from the fault agent.
  const sent = JSON.stringify({ initial: trace.initial, operations: trace.operations });
  const before = liveBytes();
  let peak = 0;
  await plan(
    recordingOf(JSON.parse(sent), steps, historyOf({ operations: [] })),
    'power-loss',
    createRandom(1),
    async () => {
      peak = Math.max(peak, liveBytes() - before);
    },
  );
  assert(
    trace.operations.length > writes,
    'the builder must outlive the measurement, or its memory would be subtracted',
  );
  return peak;
}

function liveBytes(): number {
  collectGarbage();
  return process.memoryUsage().heapUsed;
}
