/** Injects a fault at one call of a request, for any test. */
import type { ActiveFault } from '#harness/core/faults/cluster';
import { milliseconds } from '#harness/core/model/define';
import type { Call, Nanos, Operation } from '#harness/core/model/types';
import type { PointInfo } from '#harness/core/test/points';
import { signatureOf } from '../calls/traffic.ts';
import { type CallSite, trapOf } from '../calls/trap.ts';
import { pointNemesis } from '../check/blame.ts';
import type { Injected } from '../model.ts';
import type { Executor } from './executor.ts';

export type Hit = ActiveFault & { readonly call: Call; readonly isHold: boolean };

/** Sets a trap. `disarm` resolves to undefined if no call has sprung it. */
export async function setTrap({ calls }: Executor, site: CallSite, key: string) {
  const trap = await calls.trap(trapOf(site, key));
  let hasSprung = false;
  const notice = (): void => {
    hasSprung = true;
  };
  trap.sprung.then(notice, notice);
  return {
    hasSprung: (): boolean => hasSprung,
    disarm: async (): Promise<Hit | undefined> =>
      (await trap.disarm()).isSprung ? { ...(await trap.sprung), isHold: site.fault === 'hold' } : undefined,
  };
}

/** Records the fault, and returns the function that heals it. */
export function recordFault(executor: Executor, point: PointInfo, hit: Hit, keys: readonly string[]) {
  const { recorder } = executor.controls;
  const { call, evidence, isHold } = hit;
  const fault = recorder.fault({
    nemesis: pointNemesis,
    options: { point: point.id, fault: point.fault, keys, call: call.id, ...(isHold && { isHold }) },
    nodes: [call.from],
    what: point.window,
    from: call.answeredAt ?? call.sentAt,
    struck: [evidence],
  });
  return async (): Promise<Injected> => {
    const healedAt = executor.now();
    const healed = await hit.heal();
    recorder.heal(fault, executor.now(), [healed]);
    const failed = [evidence, healed].find(({ took }) => !took);
    const inconclusive = failed && `the fault did not ${failed === healed ? 'heal' : 'take effect'}: ${failed.how}`;
    return { fault, call, evidence: evidence.how, healedAt, inconclusive };
  };
}

interface Blocking {
  /** The request's work has ended if it has made no call for this long. */
  readonly quiet: Nanos;
  /** It is blocked if one of its calls has had no answer for this long. */
  readonly stuck: Nanos;
  readonly limit: Nanos;
  isBlocked?(): Promise<boolean>;
}

/** A correct application may make a second request wait for the held one: in a database, or in a process, where no call shows it. */
export async function untilEndedOrBlocked(
  executor: Executor,
  operation: () => Operation,
  how: Blocking,
): Promise<void> {
  const { calledAt: since, key = '' } = operation();
  const isStuck = (call: Call): boolean =>
    call.sentAt >= since && executor.now() - call.sentAt > how.stuck && !executor.background.has(signatureOf(call));
  const isOver = async (): Promise<boolean> =>
    (await executor.calls.flush()).some(isStuck) ||
    (operation().returnedAt !== undefined && executor.isQuiet(since, key, how.quiet)) ||
    (await how.isBlocked?.()) === true;
  await executor.until(isOver, how.limit, milliseconds(25));
}
