/** Tells the requests of an application's actions from the reads of its invariants, which are no sign that it serves its users. */
import type { History, Operation } from '../model/types.ts';

/** The name of the workload that is made from a service's actions and invariants. */
export const actionsWorkload = (service: string): string => `${service}/actions`;

export const isApplication = ({ header }: Pick<History, 'header'>): boolean =>
  header.workload === actionsWorkload(header.target);

/** Every request of an action has a key, and no read of an invariant has one. */
export const withoutInvariantReads = (
  history: Pick<History, 'header'>,
  operations: readonly Operation[],
): readonly Operation[] => (isApplication(history) ? operations.filter(({ key }) => key !== undefined) : operations);
