/** What nodes have noted, for the checkers of their mechanism. */
import type { History, Nanos, NodeId } from '../../../harness/core/model/types.ts';
import { field } from './fields.ts';

export type Noted<Data> = Data & { readonly at: Nanos; readonly node: NodeId; readonly name: string };

/** The notes of these names, each node's in the order in which it made them. */
export const notesOf = <Data>(
  { events }: Pick<History, 'events'>,
  ...names: readonly string[]
): readonly Noted<Data>[] =>
  events
    .filter(({ kind, name = '' }) => kind === 'note' && names.includes(name))
    .map(({ at, node, name = '', data }) => ({ at, node, name, ...(data as Data) }));

/** Until an operator changes them, the nodes' settings are those of the header. */
export const settingsHoldUntil = ({ faults }: Pick<History, 'faults'>): Nanos =>
  faults.find(({ nemesis, options }) => nemesis === 'operator' && field(options.command ?? null, 'change') !== null)
    ?.from ?? Number.POSITIVE_INFINITY;
