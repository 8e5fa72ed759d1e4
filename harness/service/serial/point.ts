/** What the two tests have in common: a point is a fault at one call of a step, with the references that it must match. */

import type { ActiveFault, CallFault, CallPoint } from '../../core/faults/cluster.ts';
import { serviceOf } from '../../core/faults/topology.ts';
import { milliseconds } from '../../core/model/define.ts';
import type { Call, Operation } from '../../core/model/types.ts';
import type { Comparison } from '../../core/model/verdict.ts';
import type { PointInfo } from '../../core/test/points.ts';
import { type Batch, lastOf, namesOf } from '../crash/batches.ts';
import { pointNemesis } from '../crash/blame.ts';
import type { NumberedCall } from '../crash/traffic.ts';
import { trapOf } from '../crash/trap.ts';
import type { Lab } from './lab.ts';
import type { Assessment, Observation, Reference } from './references.ts';

/** One run with the fault. */
export interface Trial extends Observation, Pick<Comparison, 'statements'> {
  /** The ID of the fault in the history. Undefined if there is no fault to inject. */
  readonly fault?: number;
  readonly evidence: readonly string[];
  /** Why it proves nothing. */
  readonly doubt?: string;
}

/** `patient` also gives the application time to repair itself. */
export type Depth = 'quick' | 'thorough' | 'patient';

/** How a finding is named and explained. */
export interface Diagnosis extends Pick<Comparison, 'requests' | 'remedy'> {
  readonly id: string;
  readonly anomaly: string;
  /** Starts the sentence: "Two `add` requests both succeeded". */
  readonly happened: string;
  /** Starts the second one: "One after the other". */
  readonly otherwise: string;
  /** It speaks only of the nearest reference. */
  readonly isOfNearest?: true;
}

export interface Point extends PointInfo {
  /** Lower ranks are tried first. */
  readonly rank: number;
  /** Resolves to undefined if the request did not make the call. */
  attempt(depth: Depth): Promise<Trial | undefined>;
  /** The likeliest first. */
  references(trial: Observation): readonly Reference[];
  diagnose(trial: Observation, assessment: Assessment): Diagnosis;
}

/** A call at which a fault can be injected. */
export interface Spot {
  /** `api/hold/db:COMMIT(INSERT orders)` */
  readonly id: string;
  readonly caller: string;
  /** `db: COMMIT(INSERT orders)` */
  readonly text: string;
  readonly call: NumberedCall;
  trap(key: string): CallPoint;
}

/** @param calls all calls of the request */
export function spotOf(batch: Batch, calls: readonly NumberedCall[], fault: CallFault): Spot {
  const { idOf, textOf, writeOf } = namesOf(calls, () => false);
  const call = fault === 'kill-after' || fault === 'lose-reply' ? lastOf(batch) : batch[0];
  const caller = serviceOf(call.from);
  return {
    id: `${caller}/${fault}/${serviceOf(call.to)}:${idOf(call)}`,
    caller,
    text: textOf(batch),
    call,
    trap: (key) => trapOf(call, calls, fault, writeOf(call), key),
  };
}

export type Hit = ActiveFault & { readonly call: Call };

/** Sends a request into a trap. `hit` is undefined if the request did all its work without springing it. */
export async function intoTrap(
  lab: Lab,
  point: CallPoint,
  send: () => () => Operation,
): Promise<{ operation: () => Operation; hit: Hit | undefined }> {
  const { session } = lab;
  const trap = await session.calls.trap(point);
  let hasSprung = false;
  const notice = (): void => {
    hasSprung = true;
  };
  trap.sprung.then(notice, notice);
  const operation = send();
  await session.until(
    () => hasSprung || operation().returnedAt !== undefined,
    Number.POSITIVE_INFINITY,
    milliseconds(2),
  );
  await session.until(() => hasSprung, lab.tails.get(operation().action)?.pause ?? 0);
  return { operation, hit: (await trap.disarm()).isSprung ? await trap.sprung : undefined };
}

/** Records the fault, and returns the function that heals it. */
export function record({ session }: Lab, point: PointInfo, hit: Hit, keys: readonly string[]) {
  const { recorder } = session.controls;
  const { call, evidence } = hit;
  const fault = recorder.fault({
    nemesis: pointNemesis,
    options: { point: point.id, fault: point.fault, keys, call: call.id },
    nodes: [call.from],
    what: point.window,
    from: call.answeredAt ?? call.sentAt,
    struck: [evidence],
  });
  return async (): Promise<Pick<Trial, 'fault' | 'evidence' | 'doubt'>> => {
    const healed = await hit.heal();
    recorder.heal(fault, session.now(), [healed]);
    const failed = [evidence, healed].find(({ took }) => !took);
    return { fault, evidence: [evidence.how], ...(failed && { doubt: `the fault did not work: ${failed.how}` }) };
  };
}
