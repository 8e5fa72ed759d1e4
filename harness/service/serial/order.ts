/** The order in which points are tried. It decides what a run with a budget finds. */
import { groupsOf } from '../../core/util/groups.ts';
import type { Point } from './point.ts';

/** Within a rank, the steps and their partners take turns, because the points of one pair mostly show the same finding. */
export function inOrder<One extends Pick<Point, 'action' | 'fault' | 'rank'>>(points: readonly One[]): One[] {
  return groupsOf(points, ({ action, fault, rank }) => JSON.stringify([action, fault, rank]))
    .flatMap((group) => group.map((point, turn) => ({ point, turn })))
    .sort((a, b) => a.point.rank - b.point.rank || a.turn - b.turn)
    .map(({ point }) => point);
}
