/** The order in which points are tried, so that a sweep that is cut short has tried something of everything. */

import { isWrite } from '#harness/core/calls/effects';
import type { Call } from '#harness/core/model/types';
import { groupsOf } from '#harness/core/util/groups';
import { isInsert, tableOf } from '../calls/traffic.ts';
import type { Fact, FlowPoint, StepProfile } from '../model.ts';
import type { CrashPoint } from './crash-points.ts';
import { followsRead } from './holds.ts';

const faultTurns = ['hold', 'kill', 'lose'];
/** Both kills share a turn, and so do the answers of a stub, which come last. */
const turnOf = ({ fault }: CrashPoint): number => {
  const turn = faultTurns.findIndex((start) => fault.startsWith(start));
  return turn < 0 ? faultTurns.length : turn;
};

/** By rank. Within a rank, the faults take turns, and for each fault the actions and then the callers do. Calls with the key lead. */
export function byLikelihood(points: readonly CrashPoint[]): readonly CrashPoint[] {
  const ranked = points
    .filter(({ isRedundant }) => !isRedundant)
    .sort((a, b) => a.rank - b.rank || turnOf(a) - turnOf(b));
  return groupsOf(ranked, ({ rank }) => String(rank)).flatMap((same) =>
    inTurns(same, [(point) => String(turnOf(point)), ({ action }) => action, ({ caller }) => caller]),
  );
}

/** Every group gets its likeliest point before any gets its second. */
export const byGroup = <One extends Pick<FlowPoint, 'group' | 'rank'>>(
  points: readonly One[],
  isUnlikely: (point: One) => boolean = () => false,
): readonly One[] =>
  inTurns(
    points.toSorted((a, b) => Number(isUnlikely(a)) - Number(isUnlikely(b)) || a.rank - b.rank),
    [({ group }) => group],
  );

function inTurns<One extends object>(
  points: readonly One[],
  [keyOf, ...inner]: readonly ((point: One) => string)[],
): readonly One[] {
  const hasKey = (point: One): number => Number('hasKey' in point && point.hasKey);
  if (keyOf === undefined) return points.toSorted((a, b) => hasKey(b) - hasKey(a));
  return groupsOf(points, keyOf)
    .flatMap((group) => inTurns(group, inner).map((point, turn) => ({ point, turn })))
    .sort((a, b) => a.turn - b.turn)
    .map(({ point }) => point);
}

export const updatedIn = (facts: readonly Fact[]): ReadonlySet<string> =>
  new Set(
    facts.filter(({ source, aspect }) => source === 'store' && aspect === 'removed').map(({ subject }) => subject),
  );

type Racer = Pick<StepProfile, 'updated'> & { readonly calls: readonly Call[] };

/**
 * Lower is likelier. Most races are between a look at a table and a write to it: an update, or the insert of a row that was missing.
 * If two requests delete the same row, both clients mostly have what they asked for.
 */
export function rankOfPair(a: Racer, b: Racer): number {
  const checkedBy = ({ calls }: Racer): readonly (string | undefined)[] =>
    calls.filter((call) => isWrite(call) && followsRead(call, calls)).map(tableOf);
  const filledBy = ({ calls }: Racer): readonly (string | undefined)[] =>
    calls.filter((call) => createsMissingRow(call, calls)).map(tableOf);
  if (onlyDeletes(a) && onlyDeletes(b)) return 3;
  if (!checkedBy(a).some((table) => checkedBy(b).includes(table))) return 2;
  if (filledBy(a).some((table) => filledBy(b).includes(table))) return 0;
  return [...(a.updated ?? [])].some((table) => b.updated?.has(table)) ? 0 : 1;
}

/** As the first look at a cart creates it. */
export const createsMissingRow = (write: Call, calls: readonly Call[]): boolean =>
  isInsert(write) &&
  calls.some((call) => call.sentAt < write.sentAt && call.isEmpty === true && tableOf(call) === tableOf(write));

function onlyDeletes({ calls }: Racer): boolean {
  const writes = calls.filter(isWrite);
  return writes.length > 0 && writes.every(({ label }) => /^delete /i.test(label));
}
