/**
 * How `record` scales with a test suite, against a server in this process. Each test has ten requests, and each flow ten writes.
 * The time should follow the number of distinct flows, and hardly that of the tests.
 */
import { sumBy } from 'es-toolkit';
import { personAt, serve } from '../harness/applications/record/server.fixture.ts';
import { recordInProcess } from '../harness/applications/record/testing.ts';
import { runSuite, tracker } from '../harness/applications/record/tracker.fixture.ts';

/** Resolves to the seconds from the end of the suite to the config. */
async function measure(tests: number, shapes: number, baseline?: number): Promise<number> {
  const server = await serve(tracker());
  let start = 0;
  const { flows, errors, close } = await recordInProcess({ addresses: { app: server.address } }, async (urlOf) => {
    await runSuite(personAt(urlOf('app')), tests, shapes);
    start = performance.now();
  });
  const seconds = (performance.now() - start) / 1000;
  close();
  server.close();
  if (errors.length > 0 || flows.length !== shapes) process.exitCode = 1;
  const replays = sumBy(flows, (flow) => flow.replays);
  const ratio = (seconds / (baseline ?? seconds)).toFixed(1);
  console.log(
    `${tests} tests of ${shapes} shapes: ${flows.length} flows, ${replays} replays, ${seconds.toFixed(1)} s (×${ratio})`,
    ...errors,
  );
  return seconds;
}

const baseline = await measure(5, 5);
await measure(50, 5, baseline);
await measure(50, 50, baseline);
