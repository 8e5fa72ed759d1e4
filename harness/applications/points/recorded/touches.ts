/** Finds columns such as `users.last_seen`, which a request sets whether or not it goes on to succeed. */

import { isDeepStrictEqual } from 'node:util';
import { isWrite } from '#harness/core/calls/effects';
import type { Json } from '#harness/core/model/types';
import { groupBy } from '#harness/core/util/groups';
import type { Origin } from '../../record/check/values.ts';
import { cleaner } from '../../record/check/values.ts';
import { versionsOf } from '../../record/check/versions.ts';
import type { Recorded } from './model.ts';

/** The columns that reads of the suite moved from one present time to another. */
export function touchedByReads(requests: readonly Recorded[], origin: Origin): ReadonlySet<string> {
  const clean = cleaner(origin);
  const isNow = (value: unknown): boolean => clean(String(value)) === '<time>';
  const touched = new Set<string>();
  for (const { changes, calls } of requests.filter(({ role }) => role === 'read')) {
    for (const [table, own] of groupBy(calls.some(isWrite) ? changes : [], (change) => change.table)) {
      const rowsOf = (isNew: boolean): Json[] => own.filter((change) => change.isNew === isNew).map(({ row }) => row);
      for (const [before, after] of versionsOf(rowsOf(false), rowsOf(true))) {
        const changed = Object.keys(Object(after)).filter(
          (name) => !isDeepStrictEqual(Object(before)[name], Object(after)[name]),
        );
        if (!changed.every((name) => isNow(Object(before)[name]) && isNow(Object(after)[name]))) continue;
        for (const name of changed) touched.add(`${table}.${name}`);
      }
    }
  }
  return touched;
}
