/** Runs the other steps of a flow, without faults, around the one that is recorded or trapped. A plain action has none. */

import { milliseconds } from '#harness/core/model/define';
import type { Operation } from '#harness/core/model/types';
import { afterEarlierSteps, nextStep } from '#harness/service/actions/steps';
import type { Executor, Request } from './executor.ts';

/** Work that no invariant waits for is seen if it starts within this time. */
export const sampleQuiet = milliseconds(1200);

/** The request with the outputs of its earlier steps, or the operation of the step that was not accepted. */
export type Prepared = { readonly request: Request } | { readonly refused: Operation };

/** Runs the earlier steps, and waits for their work. Resolves to undefined if an invariant did not hold. */
export async function prepare(executor: Executor, fresh: Request): Promise<Prepared | undefined> {
  const since = executor.now();
  const earlier: Operation[] = [];
  const request = await afterEarlierSteps(executor.application.actions, fresh, async (step) => {
    const operation = await executor.perform(step);
    earlier.push(operation);
    return operation.completion;
  });
  const last = earlier.at(-1);
  if (last === undefined) return { request: fresh };
  const quiet = Math.max(...earlier.map(({ action }) => executor.quietTimes.get(action) ?? sampleQuiet));
  await executor.untilQuiet(since, fresh.key, quiet);
  if (!(await executor.settle(last.action))) return undefined;
  return typeof request === 'string' ? { refused: last } : { request };
}

/**
 * Runs the steps that follow an accepted one, because an invariant may expect the whole flow. Resolves to whether there were any.
 *
 * @param isRepeated idempotent steps are sent twice
 */
export async function finish(executor: Executor, request: Request, { completion }: Operation, isRepeated = false) {
  // If a plain repeat has a second effect, no fault is to blame for that.
  if (isRepeated && executor.isIdempotent(request.action)) await executor.perform(request);
  const step = completion.type === 'ok' && nextStep(executor.application.actions, request, completion.output);
  if (!step) return false;
  const next = { ...request, ...step };
  await finish(executor, next, await executor.perform(next), isRepeated);
  return true;
}

/** How many rejected requests in a row are tolerated. */
export const maxRejections = 20;
