/** Asks a workload for the writes and reads that the search needs. */

import { formatDuration } from '#harness/core/measure/format';
import { isOk } from '#harness/core/measure/outcomes';
import { lastHealAt } from '#harness/core/measure/phases';
import { commonestError } from '#harness/core/measure/serving';
import { milliseconds } from '#harness/core/model/define';
import { onlyReads } from '#harness/core/model/effects';
import type { PacedWorkload, StepControls } from '#harness/core/model/steps';
import type { Invocation, Nanos, NodeId, Operation } from '#harness/core/model/types';
import { failuresAround } from '#workloads/search/long-outage';
import { noiseOf } from '../limits.ts';

export interface Requests {
  /** Sends the workload's next write, or another operation if it offers none. */
  write(node: NodeId): Promise<Operation | undefined>;
  /** Sends such an operation to each node until one succeeds, and gives up after the limit. Returns at once if the workload has none due. */
  awaitSuccess(prefers?: (invocation: Invocation) => boolean): Promise<void>;
}

const retryPause = milliseconds(250);

export function requestsOf(controls: StepControls, workload: PacedWorkload, limit: Nanos): Requests {
  const { clientNodes, random, now, sleep, soFar, giveUp } = controls;
  const isWrite = (invocation: Invocation): boolean => !onlyReads(workload.definition, invocation);
  /** Whether the failures prove an outage. Those under the load of a round count too, once its faults were healed. */
  function isOverdue(start: Nanos, isAsked: (invocation: Invocation) => boolean): boolean {
    const history = soFar();
    const streak = failuresAround(history, now(), isAsked);
    if (streak === undefined) return now() - Math.max(start, lastHealAt(history)) >= limit;
    return streak.to - streak.from > limit + noiseOf(history, streak);
  }
  return {
    write: (node) => workload.sendNext(node, random, isWrite),
    async awaitSuccess(prefers = isWrite) {
      for (const start = now(); ; await sleep(retryPause)) {
        const results = await Promise.all(clientNodes.map((node) => workload.sendNext(node, random, prefers)));
        const sent = results.filter((operation) => operation !== undefined);
        if (sent[0] === undefined || sent.some(isOk)) return;
        if (isOverdue(start, prefers))
          giveUp(`no \`${sent[0].action}\` succeeded within ${formatDuration(limit)} (${commonestError(sent)})`);
      }
    },
  };
}
