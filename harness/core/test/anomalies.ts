/** What is known of an anomaly from its name. A user's checker may report any other name. */

import { guarantees } from './guarantees.ts';

export type AnomalyName = keyof typeof guarantees;

/** Elle's name of a cycle may end with the kinds of its edges, as in `G-single-item-realtime`. */
const kindsOfEdges = /(-item)?(-process|-realtime)?$/;

export function guaranteeOf(name: string): string | undefined {
  const known = [name, name.replace(kindsOfEdges, '')].find((one) => Object.hasOwn(guarantees, one));
  return known === undefined ? undefined : guarantees[known as AnomalyName];
}

const outages: readonly AnomalyName[] = ['unavailable', 'no-recovery'];
const hangs: readonly AnomalyName[] = [...outages, 'no-progress', 'deadlock'];
/** Groups that count as one failure. Within a run, the later names of a group follow from an earlier one. */
const related: readonly (readonly AnomalyName[])[] = [['lost-write', 'stale-read', 'nonlinearizable'], outages];

const isAmong = (names: readonly string[], name: string): boolean => names.includes(name);

/** The states of the nodes often tell its cause. */
export const isOutage = (name: string): boolean => isAmong(outages, name);

/** The stacks of the nodes often tell its cause. */
export const isHang = (name: string): boolean => isAmong(hangs, name);

/** Its group, which includes itself. */
export const relatedTo = (name: string): readonly string[] => related.find((names) => isAmong(names, name)) ?? [name];

/** Its operations only show what the nodes did, and none of them is wrong. */
export const isOfNodes = (name: string): boolean =>
  isAmong(['split-brain', 'node-crashed'] satisfies AnomalyName[], name);
