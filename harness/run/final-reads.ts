/** Runs the workload's final reads, and cuts them off if they make no progress. */
import { nothing } from '../core/generators/generators.ts';
import { formatDuration } from '../core/measure/format.ts';
import { responsivenessOf } from '../core/measure/outcomes.ts';
import type { Nanos } from '../core/model/types.ts';
import type { ClientPool } from './clients/client-pool.ts';
import type { InterpreterOptions, Scheduler } from './interpreter.ts';

/** The final reads are cut off after this time, so that an unresponsive target cannot block the run. */
const finalReadsLimit: Nanos = 60_000_000_000;
/** They are extended in steps of this length for as long as each step has a success. */
const finalReadsExtension: Nanos = 10_000_000_000;
/** How long a run of programs waits for open operations at its end. It exceeds the timeouts of Maelstrom's clients. */
const drainLimit: Nanos = 10_000_000_000;
const pollInterval: Nanos = 50_000_000;

/** Runs the final reads and then calls `finish`, with a reason if they had to be cut off. */
export function runFinalReads(
  { world, recorder, duration, recoverWithin, final = nothing, finalTimeout = 0 }: InterpreterOptions,
  pool: ClientPool,
  at: Scheduler,
  finish: (inconclusiveReason?: string) => void,
): void {
  const start = world.now();
  let done = false;
  // A request that a program dropped must end as a timeout. Otherwise it would look like one that the harness cut off.
  const drain = (deadline: Nanos): void => {
    const { header, operations } = recorder.soFar();
    const mustWait = header.world === 'process' && operations.some(({ returnedAt }) => returnedAt === undefined);
    if (mustWait && world.now() < deadline) at(world.now() + pollInterval, () => drain(deadline));
    else finish();
  };
  const limit = finalReadsLimit + finalTimeout;
  // Reading back what the load wrote takes at most about as long as the load, once per node.
  const hardLimit = limit + world.cluster.nodes.length * (recoverWithin === undefined ? duration : start);
  const cutOff = (): void => {
    if (done) return;
    const now = world.now();
    const isProgressing = now - responsivenessOf(recorder.soFar().operations).lastSuccessAt < finalReadsExtension;
    if (isProgressing && now - start < hardLimit) at(now + finalReadsExtension, cutOff);
    else finish(`the final reads did not finish within ${formatDuration(now - start)}`);
  };
  pool.abandon();
  pool.play(final, 'final', () => {
    done = true;
    drain(world.now() + drainLimit);
  });
  if (!done) at(start + limit, cutOff);
}
