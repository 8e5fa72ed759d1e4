/** After the faults, each user is admitted again at each node, at the latest when the limit has refilled. */

import { isRejected } from '../../../checkers/traffic/admission.ts';
import type { RecoveryControls } from '../../../harness/core/model/steps.ts';
import type { Invocation } from '../../../harness/core/model/types.ts';
import { groupsOf } from '../../../harness/core/util/groups.ts';
import type { Given } from '../parts/definition.ts';
import { transitMargin } from '../parts/limits.ts';
import type { Promises } from './options.ts';
import { boundsOf } from './rules/bounds.ts';
import { isAdmitted } from './rules/counters.ts';
import { shortPeriod } from './scenarios/scenario.ts';

export async function recover({ soFar, sleep, mustServe }: RecoveryControls, given: Given<Promises>): Promise<void> {
  const { promises } = given;
  const admitted = soFar().operations.filter(isAdmitted);
  const limits = groupsOf(admitted, ({ node, key }) => (promises.scope === 'user' ? `${node} ${key}` : node));
  for (const [{ node, key = '' }] of limits) {
    const request = (): Invocation => ({ action: 'request', key, node, input: null });
    const answer = await mustServe(request, (one) => isAdmitted(one) || isRejected(one));
    if (isAdmitted(answer) || !shortPeriod.isMet(given)) continue;
    // Rejected requests may count too, so polling could keep the limit used up.
    await sleep(boundsOf(promises).recovery + transitMargin);
    await mustServe(request);
  }
}
