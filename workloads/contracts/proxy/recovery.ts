/** After the faults, a backend serves a call. */

import { wasServed } from '#harness/core/measure/stub-traffic';
import type { RecoveryControls } from '#harness/core/model/steps';
import type { Given } from '../parts/definition.ts';
import { forwardedTo, wasServedBy } from '../parts/dependency/forwarding.ts';
import { completeNewWork, unusedKeys } from '../parts/guarded/new-work.ts';
import { isOk } from '../parts/history.ts';
import type { Promises } from './options.ts';

export async function recover(controls: RecoveryControls, { promises, service }: Given<Promises>): Promise<void> {
  const { soFar } = controls;
  const { backends, recovery } = promises;
  if (!forwardedTo(soFar(), backends).some((request) => wasServed(request) && isOk(request.call))) return;
  const newKey = unusedKeys(soFar());
  await completeNewWork(controls, service, {
    next: () => ({ action: 'call', key: newKey(), input: null }),
    isServed: (call) => wasServedBy(soFar(), backends, call),
    lacks: 'it was answered, but not by a backend',
    // A call at the very end of the promised time would prove nothing.
    refusedFor: 1.5 * recovery,
  });
}
