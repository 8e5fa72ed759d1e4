/**
 * Plays a fault schedule at the pace of the system (`Scenario.recoverWithin`).
 *
 * The schedule's clock stops from the end of a fault until the system has recovered. Later faults and the end of the load move
 * back by that time, and keep their order and their gaps. Faults that were planned to overlap still do.
 *
 * The next request often wakes a service that is stuck, so the load can end in silence: with a `lull` that lasts to its end, or with
 * one more kill of an application's worker.
 */

import { isApplication } from '../../core/measure/application.ts';
import { formatDuration } from '../../core/measure/format.ts';
import type { Nanos, NodeId, ScheduledFault } from '../../core/model/types.ts';
import type { Random } from '../../core/util/random.ts';
import type { FaultInjector, RunningFault } from '../fault-injector.ts';
import { type Recovery, type RecoveryOptions, watchRecovery } from '../recovery/between-faults.ts';
import { workersOf } from '../recovery/workers.ts';
import { createRotation } from './rotation.ts';

export interface SequenceOptions extends RecoveryOptions {
  readonly schedule: readonly ScheduledFault[];
  readonly duration: Nanos;
  readonly random: Random;
  readonly injector: FaultInjector;
  stopLoad(): void;
}

/** A fault lasts from when it is in place. A nemesis that needs longer than this to get there may be waiting for its own end. */
const injectionLimit: Nanos = 15_000_000_000;
/** A heal may include a whole rolling upgrade. */
const healLimit: Nanos = 300_000_000_000;
const pollInterval: Nanos = 50_000_000;
/** The pause before each fault that is added to complete a rotation. */
const extraGap: Nanos = 500_000_000;
const lastKillLasts: Nanos = 500_000_000;

/** Resolves when the load should end, with the reason if that is because the system did not recover. */
export async function playInSequence(options: SequenceOptions): Promise<string | undefined> {
  const { cluster, schedule, duration, injector, recoverWithin, isOver } = options;
  const start = cluster.now();
  const rotation = createRotation(options, options.random.split('rotation'));
  /** The world time at which the schedule's clock was 0. */
  let origin = start;
  let recovery: Recovery | undefined;
  let unrecovered: { readonly running: RunningFault; readonly endsAt: Nanos }[] = [];
  let lastLabel = 'the start of the load';
  let isSilent = false;

  const sleepUntil = (time: Nanos): Promise<void> => cluster.sleep(Math.max(0, time - cluster.now()));
  const explain = (problem: string | undefined): string | undefined =>
    problem && `no recovery from ${lastLabel}: ${problem} (limit: ${formatDuration(recoverWithin)}, \`recoverWithin\`)`;

  /** Waits for the faults that end by `time`. Clients cannot be expected to succeed while another is still active. */
  const recoverBy = async (time: Nanos): Promise<string | undefined> => {
    const ended = unrecovered.filter(({ endsAt }) => endsAt <= time);
    if (ended.length === 0) return undefined;
    unrecovered = unrecovered.filter(({ endsAt }) => endsAt > time);
    const endsAt = Math.max(...ended.map((fault) => fault.endsAt));
    for (const { running } of ended) {
      while (!running.isHealed() && !isOver()) {
        if (cluster.now() > origin + endsAt + healLimit) return `${running.label()} did not end`;
        await cluster.sleep(pollInterval);
      }
      lastLabel = running.label();
    }
    if (unrecovered.length > 0) return undefined;
    const problem = await (isSilent ? recovery?.untilReady() : recovery?.untilRecovered());
    origin = Math.max(origin, cluster.now() - endsAt);
    return explain(problem);
  };

  const play = async (planned: ScheduledFault, number: number, endsLoad: boolean): Promise<string | undefined> => {
    const problem = await recoverBy(planned.at);
    if (problem !== undefined) return problem;
    await sleepUntil(origin + planned.at);
    if (isOver()) return undefined;
    recovery ??= await watchRecovery(options);
    const fault = await rotation.resolve(planned);
    if (fault === undefined) {
      origin -= planned.lasts;
      return undefined;
    }
    // A node may have exited as a late effect of the last fault.
    const relapse = unrecovered.length === 0 ? await recovery.untilReady() : undefined;
    if (relapse !== undefined || isOver()) return explain(relapse);
    origin = Math.max(origin, cluster.now() - fault.at);
    const running = injector.inject(fault, fault.stream ?? number);
    void Promise.race([running.injected, cluster.sleep(injectionLimit)])
      .then(() => cluster.sleep(fault.lasts))
      .then(running.end);
    if (endsLoad) {
      isSilent = true;
      void running.injected.then(options.stopLoad);
    }
    unrecovered.push({ running, endsAt: fault.at + fault.lasts });
    return undefined;
  };

  let number = 0;
  let lastEnd = 0;
  for (let faults = schedule; faults.length > 0 && !isOver(); faults = await rotation.nextRound()) {
    for (const fault of faults) {
      const at = faults === schedule ? fault.at : lastEnd + extraGap;
      lastEnd = Math.max(lastEnd, at + fault.lasts);
      const problem = await play({ ...fault, at }, number++, isFinalLull(fault, duration));
      if (problem !== undefined || isOver()) return problem;
    }
    const problem = await recoverBy(lastEnd);
    if (problem !== undefined) return problem;
  }
  await sleepUntil(Math.max(start, origin) + duration);
  const worker = isSilent ? undefined : await workerToKill(options);
  if (worker === undefined) return undefined;
  const kill = {
    nemesis: 'kill',
    options: { target: worker },
    at: cluster.now() - origin + extraGap,
    lasts: lastKillLasts,
  };
  return (await play(kill, number, true)) ?? recoverBy(kill.at + kill.lasts);
}

const isFinalLull = ({ nemesis, options, at, lasts }: ScheduledFault, duration: Nanos): boolean =>
  nemesis === 'lull' && options.burst === undefined && at + lasts >= duration;

/** Only a plan that kills every service in turn gets the extra kill. */
async function workerToKill(options: SequenceOptions): Promise<NodeId | undefined> {
  const killsInTurn = options.schedule.some((fault) => fault.nemesis === 'kill' && fault.options.target === 'next');
  if (!killsInTurn || !isApplication(options.soFar())) return undefined;
  const workers = await workersOf(options);
  return workers.length === 0 ? undefined : options.random.split('silence').pick(workers);
}
