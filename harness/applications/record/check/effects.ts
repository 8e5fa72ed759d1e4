/** Checks that a replay changed the rows that the recording changed. Caches and background jobs differ, so only the task's rows count. */

import type { Json } from '#harness/core/model/types';
import { groupsOf, without } from '#harness/core/util/groups';
import { preferring } from '#harness/core/util/preferring';
import { isObject, leavesOf } from '#harness/service/json';
import type { Change } from '../../changes/source.ts';
import { isIdName, isSmallNumber } from '../plan/hints.ts';
import type { PlannedRequest } from '../plan/model.ts';
import { slotsIn } from '../plan/plan.ts';
import { closest, type Mismatch } from './json.ts';
import type { Renames } from './renames.ts';
import { general } from './values.ts';
import { versionsOf } from './versions.ts';

export interface Effect {
  readonly table: string;
  readonly kind: 'new' | 'changed' | 'deleted';
  readonly row: Json;
  /** Of a changed row, only the columns that changed. */
  readonly columns: Json;
}

/** The net effect: versions of a row that came and went cancel each other. */
export function effectsOf(changes: readonly Change[]): Effect[] {
  return groupsOf(changes, ({ table }) => table).flatMap((all) => {
    const [{ table }] = all;
    const textsOf = (isNew: boolean): string[] =>
      all.filter((one) => one.isNew === isNew).map(({ row }) => JSON.stringify(row));
    const parse = (texts: readonly string[]): Json[] => texts.map((text) => JSON.parse(text));
    const [gone, come] = [without(textsOf(false), textsOf(true)), without(textsOf(true), textsOf(false))];
    const pairs = versionsOf(parse(gone), parse(come));
    const unpaired = (texts: readonly string[], side: 0 | 1): Json[] =>
      parse(
        without(
          texts,
          pairs.map((pair) => JSON.stringify(pair[side])),
        ),
      );
    return [
      ...unpaired(come, 1).map((row): Effect => ({ table, kind: 'new', row, columns: row })),
      ...pairs.map(([before, row]): Effect => ({ table, kind: 'changed', row, columns: changedColumns(before, row) })),
      ...unpaired(gone, 0).map((row): Effect => ({ table, kind: 'deleted', row, columns: {} })),
    ];
  });
}

function changedColumns(before: Json, after: Json): Json {
  if (!isObject(before) || !isObject(after)) return after;
  const textOf = (value: unknown): string => general(JSON.stringify(value ?? null));
  return Object.fromEntries(
    Object.entries(after).filter(([name, value]) => textOf(Object(before)[name]) !== textOf(value)),
  ) as Json;
}

/** Only a time such as `last_seen` has changed, which is often written only now and then. */
const isOnlyTouched = ({ kind, columns }: Effect): boolean => kind === 'changed' && JSON.stringify(columns) === '{}';

export const changesOf = ({ hops }: PlannedRequest): Change[] => hops.flatMap(({ changes = [] }) => changes);

/** Those whose row has a value of the flow. A small ID also occurs by chance, so it counts only if this request has sent it. */
export function ownEffectsOf(step: PlannedRequest, renames: Renames): Effect[] {
  const sent = [step.message.path, step.message.body].flatMap(slotsIn);
  const ids = renames.all
    .filter(({ slot, recorded }) => isSmallNumber(recorded) && (slot.step === step.index || sent.includes(slot)))
    .map(({ recorded }) => recorded);
  return effectsOf(changesOf(step)).filter((effect) => {
    const { kind, row } = effect;
    if (isOnlyTouched(effect)) return false;
    return [...leavesOf(row)].some(([path, leaf], at) => {
      const isNewKey = kind === 'new' && (at === 0 || path[0] === 'id');
      const isId = !isNewKey && isIdName(String(path.at(-1))) && ids.includes(String(leaf));
      return isId || renames.isOwn(String(leaf)) || renames.isOwn(String(path[0]));
    });
  });
}

/**
 * @param replayed of the whole replay, because a worker may write while a later step runs
 * @param atStep those of this step
 */
export function effectMismatchesOf(
  step: PlannedRequest,
  replayed: readonly Effect[],
  atStep: readonly Effect[],
  renames: Renames,
): Mismatch[] {
  const own = ownEffectsOf(step, renames);
  const fitting = ({ table, kind }: Effect): Effect[] =>
    replayed.filter((one) => one.table === table && (one.kind === kind || (kind === 'changed' && one.kind === 'new')));
  const missing = ({ table, kind }: Effect): Mismatch => ({
    path: table,
    recorded: `a ${kind} row`,
    replayed: undefined,
    severity: 'wrong',
  });
  // A write that made something, or changed what the flow makes, must do so again. Otherwise the replay works on the recorded data.
  const isMade = ({ table }: Effect): boolean => replayed.some((one) => one.table === table && one.kind === 'new');
  const made = step.isWrite
    ? effectsOf(changesOf(step)).filter((one) => one.kind === 'new' || (isMade(one) && !isOnlyTouched(one)))
    : [];
  // If slow requests overlapped in the recording, the rows may be another request's. So a new row with a fresh name will do too.
  const isRepeated = ({ table, kind }: Effect): boolean =>
    replayed.some((one) => one.table === table && one.kind === kind) ||
    atStep.some(
      (one) =>
        one.kind === 'new' &&
        renames.all.some(({ isFresh, replayed: name }) => isFresh && JSON.stringify(one.row).includes(name)),
    );
  if (own.length === 0) return made.some(isRepeated) ? [] : made.slice(0, 1).map(missing);
  return own.flatMap((effect) => {
    const rows = preferring(fitting(effect), ({ kind }) => kind === effect.kind).map(({ row }) => row);
    return rows.length === 0 ? missing(effect) : closest(effect.columns, rows, renames, true, effect.table);
  });
}
