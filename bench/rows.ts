/**
 * How `races` and `all-or-nothing` scale with the rows that a step changes: the processor time and the memory to mask three runs
 * and compare them. Ten times the rows should take about ten times as much.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { changing, profileWith } from '../harness/applications/points/check/execution.fixture.ts';
import { differencesOf } from '../harness/applications/points/check/rules.ts';
import { createDataMask } from '../harness/core/secrets/data.ts';
import { createSecrets } from '../harness/core/secrets/secrets.ts';

setFlagsFromString('--expose-gc');
const collectGarbage: () => void = runInNewContext('gc');

function heapSize(): number {
  collectGarbage();
  return process.memoryUsage().heapUsed;
}

function measure(length: number): void {
  const [heap, start] = [heapSize(), process.cpuUsage()];
  const mask = createDataMask(createSecrets(), () => false);
  const rows = (added: number) =>
    Array.from({ length }, (_, id) => mask({ id, name: `item ${id}`, cents: id + added }));
  const raising = (from: number, to: number) => changing({ prices: [rows(from), rows(to)] });
  const [tried, runs] = [raising(4, 5), [raising(0, 2), raising(2, 4)]];
  if (differencesOf(tried, runs, profileWith()).length === 0) process.exitCode = 1;
  const [seconds, megabytes] = [process.cpuUsage(start).user / 1e6, (heapSize() - heap) / 1e6];
  console.log(
    `${length} rows in each of ${[tried, ...runs].length} runs: ${seconds.toFixed(2)} s, ${megabytes.toFixed(1)} MB`,
  );
}

for (const length of [1_000, 10_000, 100_000]) measure(length);
