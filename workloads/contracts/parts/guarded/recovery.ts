/** After the faults, a guarded call reaches its dependency again, and the other endpoint works. */
import { wasServed } from '#harness/core/measure/stub-traffic';
import type { RecoveryControls } from '#harness/core/model/steps';
import type { Invocation, Operation } from '#harness/core/model/types';
import type { Given } from '../definition.ts';
import { type Dependency, nameOf, requestsTo } from '../dependency/dependency.ts';
import { errorOf, isOk, successesOf } from '../history.ts';
import { callsOf, rateLimited, wentThrough } from './calls.ts';
import { completeNewWork } from './new-work.ts';

export async function recover(
  controls: RecoveryControls,
  { promises: { dependency }, service }: Given<{ readonly dependency: Dependency }>,
): Promise<void> {
  const { soFar } = controls;
  let keys = 0;
  const complete = (action: string, works: (operation: Operation) => boolean): Promise<void> =>
    completeNewWork(controls, service, {
      next: (): Invocation => ({ action, key: `final${++keys}`, input: null }),
      isServed: (operation) => works(operation) || errorOf(operation.completion) === rateLimited,
      lacks: `it was answered, but not by ${nameOf(dependency)}`,
      shedsLoad: true,
    });
  // Behind a cache that ignores the key, only the first call goes through.
  if (callsOf(soFar(), dependency).filter(wentThrough).length > 1)
    await complete('call', (call) => isOk(call) && requestsTo(soFar(), dependency, call.calledAt).some(wasServed));
  if (successesOf(soFar(), 'callOther').length > 0) await complete('callOther', isOk);
}
