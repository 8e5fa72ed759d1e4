/** How the analysis of a recorded suite scales: ten times the requests, of the same shapes, should take about ten times as much. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { Neighbours } from '../harness/applications/points/recorded/neighbours.ts';
import { cartTest, recording } from '../harness/applications/points/recorded/recording.fixture.ts';

setFlagsFromString('--expose-gc');
const collectGarbage: () => void = runInNewContext('gc');

function heapSize(): number {
  collectGarbage();
  return process.memoryUsage().heapUsed;
}

let previous: { readonly time: number; readonly memory: number } | undefined;
for (const tests of [100, 1_000, 10_000]) previous = measure(tests);

function measure(tests: number): typeof previous {
  const [heap, start] = [heapSize(), process.cpuUsage()];
  const requests = recording(Array.from({ length: tests }, (_, id) => cartTest(id)).flat());
  const neighbours = new Neighbours(requests);
  const pairs = neighbours.pairs().length;
  const [time, memory] = [process.cpuUsage(start).user, heapSize() - heap];
  const growth = previous
    ? `${(time / previous.time).toFixed(1)} times the time, ${(memory / previous.memory).toFixed(1)} times the memory`
    : 'the baseline';
  console.log(`${requests.length} requests, ${neighbours.examples().length} shapes, ${pairs} pairs: ${growth}`);
  return { time, memory };
}
