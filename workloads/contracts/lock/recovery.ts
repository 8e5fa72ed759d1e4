/** After the faults, each lock that must be free is granted again, and so is a new one. */

import { precedes } from '../../../harness/core/history/precedes.ts';
import { hasErrorKind } from '../../../harness/core/measure/outcomes.ts';
import type { RecoveryControls } from '../../../harness/core/model/steps.ts';
import type { Invocation, Nanos, Operation } from '../../../harness/core/model/types.ts';
import type { Given } from '../parts/definition.ts';
import { injected, isOk } from '../parts/history.ts';
import { transitMargin } from '../parts/limits.ts';
import { earliestExpiry, holderOf, holdsOf, isGrant, isRefusal, requestsByLock, rivalsIn } from './holds.ts';
import { leaseOf, type Promises } from './options.ts';

/** Above the number of any lock in a scenario. */
const firstNewLock = 9000;

export async function recover(controls: RecoveryControls, { promises }: Given<Promises>): Promise<void> {
  const { soFar, now, sleep, send, mustServe } = controls;
  const history = soFar();
  const holds = holdsOf(history, leaseOf(promises));
  if (holds.length === 0) return;
  const healedAt = history.faults.at(-1)?.until;
  const releaseWorks = rivalsIn(holds).some(
    ([first, next]) => precedes(first.grant, next.grant) && next.from < earliestExpiry(first.grant, leaseOf(promises)),
  );
  const released = new Set(
    holds.filter(({ release }) => release !== undefined && isOk(release)).map(({ grant }) => grant),
  );

  /** Undefined if the lock may stay taken. */
  function freeAt(requests: readonly Operation[]): Nanos | undefined {
    const isReleased = requests.every((request) => isRefusal(request) || released.has(request));
    if (isReleased && releaseWorks && healedAt === undefined) return 0;
    // The heal sets the clocks back, which may extend a lease.
    if (promises.freedWithin === undefined || injected(history, 'clock').length > 0) return undefined;
    const takenBy = requests
      .filter((request) => !isRefusal(request))
      .reduce((last, { returnedAt = now() }) => Math.max(last, returnedAt), healedAt ?? 0);
    // A request that timed out may still be in the queue, and then gets a lease of its own.
    const abandoned = requests.filter(({ completion }) => hasErrorKind(completion, 'timeout')).length;
    return takenBy + (abandoned + (healedAt === undefined ? 1 : 2)) * promises.freedWithin;
  }

  let owners = 0;
  const ask = (key: string): Invocation => ({ action: 'acquire', key, input: { owner: `final-${++owners}` } });
  async function takeAndRelease(keyOf: () => string): Promise<void> {
    const grant = await mustServe(() => ask(keyOf()), isGrant);
    await send({ action: 'release', key: grant.key ?? '', node: grant.node, input: holderOf(grant) });
  }

  for (const requests of requestsByLock(history)) {
    const due = freeAt(requests);
    if (due === undefined) continue;
    await sleep(due + transitMargin - now());
    await takeAndRelease(() => requests[0].key ?? '');
  }
  await takeAndRelease(() => `lock-${firstNewLock + owners}`);
}
