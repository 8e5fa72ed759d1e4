/** After the faults, each user is admitted again at each node, at the latest when the limit has refilled. */

import { isRejected } from '#checkers/traffic/admission';
import type { RecoveryControls } from '#harness/core/model/steps';
import type { History, Invocation, Nanos } from '#harness/core/model/types';
import { groupBy, groupsOf } from '#harness/core/util/groups';
import { maxOf } from '#harness/core/util/sorted';
import type { Given } from '../parts/definition.ts';
import { transitMargin } from '../parts/limits.ts';
import type { Promises } from './options.ts';
import { boundsOf } from './rules/bounds.ts';
import { isAdmitted, ownerOf } from './rules/counters.ts';
import { hasTimedOut, waitsForRefill } from './scenarios/scenario.ts';

/** Among more users, those with a single request are left out. */
const maxUsers = 100;

export async function recover(controls: RecoveryControls, given: Given<Promises>): Promise<void> {
  const { soFar, sleep, mustServe } = controls;
  const { promises } = given;
  const queueTime = queueTimeOf(soFar(), promises);
  if (queueTime > 0) {
    if (!waitsForRefill(controls, given)) controls.giveUp('requests may still wait in a queue of the limiter');
    await sleep(queueTime);
  }
  const admitted = soFar().operations.filter(isAdmitted);
  const limits = groupsOf(admitted, ({ node, key }) => (promises.scope === 'user' ? `${node} ${key}` : node));
  const uses = groupBy(soFar().operations, ({ key }) => key);
  const hadCrowd = limits.length > maxUsers;
  for (const [{ node, key = '' }] of limits) {
    if (hadCrowd && uses.get(key)?.length === 1) continue;
    const request = (): Invocation => ({ action: 'request', key, node, input: null });
    const answer = await mustServe(request, (one) => isAdmitted(one) || isRejected(one));
    if (isAdmitted(answer) || !waitsForRefill(controls, given)) continue;
    // Rejected requests may count too, so polling could keep the limit used up.
    await sleep(boundsOf(promises).recovery + transitMargin);
    await mustServe(request);
  }
}

/** A limiter that never rejects may delay instead. After this time, it has served the abandoned requests and has room again. */
function queueTimeOf({ operations }: History, promises: Promises): Nanos {
  if (operations.some(isRejected)) return 0;
  const queues = groupsOf(operations.filter(hasTimedOut), (request) => ownerOf(request, promises));
  return maxOf([0, ...queues.map(({ length }) => (Math.ceil(length / promises.limit) + 1) * promises.per)]);
}
