/** Which member was the primary when, as `isPrimary` shows it, and how long a failover took. */

import { formatDuration } from '#harness/core/measure/format';
import type { History, Nanos, NodeId, Operation } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { calledIn } from '#workloads/lib/timeline';
import type { Given } from '../../parts/definition.ts';
import { endOfHold, type Injected, isOk, successesOf } from '../../parts/history.ts';
import { limit, type Measurement, noiseOf } from '../../parts/limits.ts';
import { faultsAndHooksOf, faultsOf, hooksOf, isActive, isCrash } from '../../parts/rows/timeline.ts';
import type { Promises } from '../options.ts';
import { isInTurmoil } from './turmoil.ts';

/** The first claim of each primary, in order. A former primary that only keeps claiming does not take over again. */
export function firstClaimsOf(history: History): Operation[] {
  const claims: Operation[] = [];
  const claiming = new Set<NodeId>();
  for (const answer of successesOf(history, 'isPrimary')) {
    const { node, completion } = answer;
    if (completion.output !== true) {
      claiming.delete(node);
      continue;
    }
    const current = claims.at(-1)?.node;
    const isOutdated = current !== undefined && claiming.has(current) && claiming.has(node);
    if (node !== current && !isOutdated) claims.push(answer);
    claiming.add(node);
  }
  return claims;
}

/** @param claims from `firstClaimsOf` */
export const primaryAt = (claims: readonly Operation[], at: Nanos): NodeId | undefined =>
  claims.findLast(({ calledAt }) => calledAt <= at)?.node;

/** The faults that hit the primary of their time, or one of its links. */
export function faultsOfPrimaries(history: History): (Injected & { readonly primary: NodeId })[] {
  const claims = firstClaimsOf(history);
  return faultsOf(history).flatMap((fault) => {
    const primary = primaryAt(claims, fault.from);
    return primary !== undefined && fault.nodes.includes(primary) ? { ...fault, primary } : [];
  });
}

export const failoverTime = ({ promises, has }: Given<Promises>): Checker =>
  limit({
    promise: 'failoverWithin',
    atMost: promises.failoverWithin,
    unit: 'time',
    anomaly: 'slow-failover',
    measure: (history) =>
      faultsOfPrimaries(history)
        .filter((fault) => isCrash(fault) && !isInTurmoil(history, fault.from))
        .flatMap((crash) => outageAfter(history, crash, has('promote')) ?? []),
  });

/** Ends with the last request that proves the outage: a refused write, or a successor that did not lead yet. */
function outageAfter(history: History, crash: Injected, isManual: boolean): Measurement | undefined {
  const promotions = hooksOf(history).filter((call) => call.options.action === 'promote' && isActive(crash, call.from));
  if (isManual && promotions.length === 0) return undefined;
  // A fault is recorded before it is in place.
  const death = history.events.find(({ kind, at }) => kind === 'killed' && isActive(crash, at));
  const from = promotions[0]?.from ?? death?.at ?? endOfHold(history, crash);
  const nextFault = faultsAndHooksOf(history).find((fault) => fault.from >= crash.until && fault.id !== crash.id);
  // A primary that is back may no longer take writes, so the outage can outlast the crash.
  const later = calledIn(history.operations, { from, to: nextFault?.from ?? history.endedAt }).filter(
    ({ node, action, calledAt }) => (calledAt < crash.until ? !crash.nodes.includes(node) : action === 'write'),
  );
  const success = later.find((one) => one.action === 'write' && isOk(one));
  const successor = later.find(({ action, completion }) => action === 'isPrimary' && completion.output === true);
  const refusal = later.findLast(({ action, completion, node, index }) => {
    if (success !== undefined && index > success.index) return false;
    if (action === 'write') return completion.type !== 'ok';
    const mayBeSuccessor = successor === undefined || node === successor.node;
    return mayBeSuccessor && completion.output === false;
  });
  const promoted = Math.min(promotions.at(-1)?.until ?? from, history.endedAt);
  const to = Math.max(refusal?.calledAt ?? from, promoted);
  const seen = `the failover took at least ${formatDuration(to - from)} after the primary was killed`;
  // A hook that is slow or throws is no finding against the service.
  const noise = noiseOf(history, { from, to }) + promoted - from;
  return { from, to, value: to - from, seen, noise, operations: refusal ? [refusal.index] : [] };
}
