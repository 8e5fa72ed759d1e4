/** In many designs only the leader serves, so a follower that refuses a request is in good health. */
import type { History, NodeId, Operation } from '../model/types.ts';
import { hasErrorKind, succeeded } from './outcomes.ts';

/** The nodes that did not lead in their latest sample. There are none unless another node did. */
export function followersOf({ header, observations }: Pick<History, 'header' | 'observations'>): readonly NodeId[] {
  const latest = header.nodes.flatMap((node) => observations.findLast((sample) => sample.node === node) ?? []);
  const followers = latest.filter(({ leads }) => leads === undefined);
  return followers.length === latest.length ? [] : followers.map(({ node }) => node);
}

/** Whether the node answered with an error. Followers use any status for that, such as 421 or 503. */
export const isRefusal = ({ completion }: Pick<Operation, 'completion'>): boolean =>
  !succeeded({ completion }) && !hasErrorKind(completion, 'timeout') && !hasErrorKind(completion, 'unreachable');

/** The followers that have refused one of `operations`. */
export const refusingFollowers = (history: History, operations = history.operations): readonly NodeId[] =>
  followersOf(history).filter((node) =>
    operations.some(
      (operation) => operation.node === node && operation.returnedAt !== undefined && isRefusal(operation),
    ),
  );
