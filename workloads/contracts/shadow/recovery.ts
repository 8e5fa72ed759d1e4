/** After the faults, production serves a call, and the shadow gets copies again. */

import { wasServed } from '#harness/core/measure/stub-traffic';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { RecoveryControls } from '#harness/core/model/steps';
import type { Invocation } from '#harness/core/model/types';
import type { Given } from '../parts/definition.ts';
import { nameOf } from '../parts/dependency/dependency.ts';
import { forwardedTo, wasServedBy } from '../parts/dependency/forwarding.ts';
import { completeNewWork, unusedKeys } from '../parts/guarded/new-work.ts';
import { isOk } from '../parts/history.ts';
import { isSmall } from './model.ts';
import type { Promises } from './options.ts';
import { callInBulk } from './scenarios/bulk.ts';

/** A mirror may leave a failed shadow alone for a while. */
const longestBackoff = seconds(60);
const timePerCopy = milliseconds(500);

export async function recover(controls: RecoveryControls, { promises, service }: Given<Promises>): Promise<void> {
  const { soFar, now, send, sleep, within } = controls;
  const { production, shadow, share } = promises;
  if (!forwardedTo(soFar(), production).some((request) => wasServed(request) && isOk(request.call))) return;
  const since = now();
  const newKey = unusedKeys(soFar());
  const next = (): Invocation => ({ action: 'call', key: newKey(), input: null });
  await completeNewWork(controls, service, {
    next,
    isServed: (call) => wasServedBy(soFar(), production, call),
    lacks: `it was answered, but not by ${nameOf(production)}`,
  });
  if (forwardedTo(soFar(), shadow).length === 0) return;
  // A new copy may wait behind a long queue, so an old one counts too.
  const hasResumed = (): boolean => forwardedTo(soFar(), shadow).some(({ startedAt }) => startedAt >= since);
  // A small share needs more calls than `mustServe` sends.
  const tryInBulk = (): Promise<void> => callInBulk(() => send(next()), share, hasResumed);
  if (isSmall(share)) await tryInBulk();
  await within(longestBackoff, async () => {
    await send(next());
    await sleep(share * timePerCopy);
    return hasResumed();
  });
  if (isSmall(share)) await tryInBulk();
  if (!hasResumed())
    await completeNewWork(controls, service, {
      next,
      isServed: hasResumed,
      lacks: `it was answered, but no copy reached ${nameOf(shadow)}`,
    });
}
