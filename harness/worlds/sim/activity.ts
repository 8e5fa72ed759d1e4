/** Shows another thread which event of a program is running. An endless loop blocks the thread that simulates it. */
import type { NodeId } from '../../core/model/types.ts';

/** Shared memory: the number of the latest event in its run, the length of its node's name or 0 once it is over, and then that name. */
export type Activity = Int32Array;

const [eventCell, lengthCell, nameCell] = [0, 1, 2];
const maxNameLength = 62;

export const createActivity = (): Activity => new Int32Array(new SharedArrayBuffer(4 * (nameCell + maxNameLength)));

let own: Activity | undefined;

/** Makes the simulations on this thread report their events to `activity`. */
export function shareActivity(activity: Activity): void {
  own = activity;
}

export function noteEventStart(node: NodeId, number: number): void {
  if (own === undefined) return;
  const length = Math.min(node.length, maxNameLength);
  for (let index = 0; index < length; index++) own[nameCell + index] = node.charCodeAt(index);
  own[lengthCell] = length;
  Atomics.store(own, eventCell, number);
}

export function noteEventEnd(): void {
  if (own !== undefined) own[lengthCell] = 0;
}

export function runningEvent(activity: Activity): { readonly number: number; readonly node: NodeId } | undefined {
  const number = Atomics.load(activity, eventCell);
  const node = String.fromCharCode(...activity.subarray(nameCell, nameCell + Atomics.load(activity, lengthCell)));
  return node === '' ? undefined : { number, node };
}
