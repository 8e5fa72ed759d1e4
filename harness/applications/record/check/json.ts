/** Compares a recorded value with its counterpart in a replay. Answers and rows are treated alike. */

import { isObject, leavesOf } from '#harness/service/json';
import { isIdName } from '../plan/hints.ts';
import type { Renames } from './renames.ts';
import { general } from './values.ts';

/**
 * - `wrong`: the flow does not do what was recorded.
 * - `suspect`: wrong, unless it also differs between replays, as a counter does.
 * - `minor`: outside the flow's own data, such as the other items of a list. It only decides between two plans.
 */
export type Severity = 'wrong' | 'suspect' | 'minor';

export interface Mismatch {
  /** Such as `items[].state`. */
  readonly path: string;
  /** Undefined if it is missing. */
  readonly recorded: unknown;
  readonly replayed: unknown;
  readonly severity: Severity;
}

/** Of a list, so that the work does not grow with the square of its length. */
const maxItems = 50;
/** A list of this length may be one page of a longer one. */
const minPageSize = 10;

/** @param isOwn the value is about the flow's own data. So is any object that has one of the flow's values. */
export function mismatchesOf(
  recorded: unknown,
  replayed: unknown,
  renames: Renames,
  isOwn: boolean,
  path = '',
): Mismatch[] {
  if (Array.isArray(recorded) && Array.isArray(replayed)) return inList(recorded, replayed, renames, isOwn, path);
  if (isObject(recorded) && isObject(replayed)) return inObject(recorded, replayed, renames, isOwn, path);
  const arePlain = [recorded, replayed].every((one) => one === null || (one !== undefined && typeof one !== 'object'));
  // A list also has the items of the recording. Anywhere else, a recorded name shows that the flow works on old data.
  const isStale =
    recorded === replayed &&
    !path.includes('[]') &&
    renames.all.some((one) => one.isFresh && one.recorded === recorded && /^(?!\d+$).+[^a-z]/.test(one.recorded));
  if (arePlain && !isStale && renames.areEqual(String(recorded), String(replayed))) return [];
  // The ID of an account or a tag depends on the stack, and such columns describe the client rather than the task.
  const isIncidental =
    (isIdName(path) && /id\W*$/i.test(path) && [recorded, replayed].every((one) => /^[1-9]\d*$/.test(String(one)))) ||
    /(agent|browser|referr?er|last_?(login|seen|active|used)\w*)$/i.test(path);
  // A text with a fresh name in it has another size.
  const isSize =
    /(len|length|size|bytes)$/i.test(path) &&
    Number(recorded) > 0 &&
    Number(replayed) > 0 &&
    renames.all.some(({ isFresh }) => isFresh);
  return [{ path, recorded, replayed, severity: isOwn && !isIncidental && !isSize ? 'suspect' : 'minor' }];
}

type Fields = Readonly<Record<string, unknown>>;

function inObject(recorded: Fields, replayed: Fields, renames: Renames, isInOwn: boolean, path: string): Mismatch[] {
  const isOwn = isInOwn || Object.values(recorded).some((value) => typeof value === 'string' && renames.isOwn(value));
  // A key may be an ID or a name.
  const kindOf = (key: string): string => general(renames.unnamed(key)).replace(/\d+/g, '#');
  return Object.entries(recorded).flatMap(([key, value]) => {
    const kind = kindOf(key);
    const keys = kind === key ? [key] : Object.keys(replayed).filter((other) => kindOf(other) === kind);
    const inner = path === '' ? kind : `${path}.${kind}`;
    return closest(
      value,
      keys.map((other) => replayed[other]),
      renames,
      isOwn,
      inner,
    );
  });
}

function inList(
  recorded: readonly unknown[],
  replayed: readonly unknown[],
  renames: Renames,
  isOwn: boolean,
  path: string,
): Mismatch[] {
  const hasSameLength = recorded.length === replayed.length;
  const isWhole = replayed.length < minPageSize;
  const length: Mismatch = {
    path: `${path}.length`.replace(/^\./, ''),
    recorded: recorded.length,
    replayed: replayed.length,
    severity: isOwn && isWhole ? 'suspect' : 'minor',
  };
  const textOf = (item: unknown): string => [...leavesOf(item)].map(([, leaf]) => leaf).join('\n');
  const isReplayed = (item: unknown): boolean =>
    renames.all.some((one) => one.replayed.length > 5 && textOf(item).includes(one.replayed));
  const items = recorded.slice(0, maxItems).flatMap((item, at) => {
    // The item of the recording is still in the list, and would match best.
    const own = renames.isOwn(textOf(item)) ? replayed.filter(isReplayed) : [];
    if (own.length > 0) return closest(item, own, renames, isOwn, `${path}[]`);
    if (!hasSameLength) return [];
    const found = closest(item, [replayed[at], ...replayed], renames, isOwn, `${path}[]`);
    return isWhole ? found : found.map((one): Mismatch => ({ ...one, severity: 'minor' }));
  });
  return hasSameLength ? items : [length, ...items];
}

const distanceOf = (all: readonly Mismatch[]): number =>
  all.length + all.filter(({ severity }) => severity !== 'minor').length;

/** The mismatches with the most similar of several values. */
export function closest(
  recorded: unknown,
  candidates: readonly unknown[],
  renames: Renames,
  isOwn: boolean,
  path: string,
): Mismatch[] {
  let best: Mismatch[] | undefined;
  for (const candidate of candidates.slice(0, maxItems)) {
    const found = mismatchesOf(recorded, candidate, renames, isOwn, path);
    if (best === undefined || distanceOf(found) < distanceOf(best)) best = found;
    if (found.length === 0) break;
  }
  return best ?? mismatchesOf(recorded, undefined, renames, isOwn, path);
}
