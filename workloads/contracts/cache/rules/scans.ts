/** Finds the scans in a history, and counts the popular keys that they evicted. */

import { precedes } from '#harness/core/history/precedes';
import type { History, Operation } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { groupsOf } from '#harness/core/util/groups';
import { countWhile } from '#harness/core/util/sorted';
import { requestsDuring } from '../../parts/dependency/dependency.ts';
import { requestsByKey } from '../../parts/dependency/forwarding.ts';
import { endOf, successesOf } from '../../parts/history.ts';
import { limit, type Measurement } from '../../parts/limits.ts';
import type { Promises } from '../options.ts';
import { loadsOf } from './reads.ts';

/** This many reads make a key popular. */
export const popularReads = 8;

export const popularKeys = ({ capacity = 0 }: Promises): number => Math.min(10, Math.ceil(capacity / 4));

export const resistsScans = (promises: Promises): Checker =>
  limit({
    promise: 'resistsScans',
    atMost: promises.resistsScans ? Math.floor(popularKeys(promises) / 2) : undefined,
    unit: 'keys',
    anomaly: 'low-hit-rate',
    measure: (history) => evictionsOf(history, promises),
  });

/** A key that is also gone after the same time without a scan may have expired. Such keys are the `noise`. */
function evictionsOf(history: History, promises: Promises): Measurement[] {
  const reads = successesOf(history, 'read');
  const loadsWith = requestsByKey(loadsOf(history, promises));
  const isMiss = (read: Operation): boolean => requestsDuring(loadsWith(read.key), read).length > 0;
  const readsByKey = groupsOf(reads, ({ key = '' }) => key).filter(({ length }) => length > popularReads);
  return scanEndsOf(reads, promises).flatMap((end) => {
    const popular = readsByKey.flatMap((ofKey) => {
      const before = countWhile(ofKey, (read) => !precedes(end, read));
      const [after, control] = ofKey.slice(before, before + 2);
      if (after === undefined || control === undefined || before < popularReads) return [];
      const hasWaited = control.calledAt - endOf(after) >= after.calledAt - ofKey[0].calledAt;
      return { after, mayHaveExpired: !hasWaited || isMiss(control) };
    });
    if (popular.length === 0) return [];
    const operations = popular.filter(({ after }) => isMiss(after)).map(({ after }) => after.index);
    const noise = popular.filter(({ mayHaveExpired }) => mayHaveExpired).length;
    const seen = `${operations.length} of ${popular.length} popular keys were loaded again after a scan`;
    return { from: end.calledAt, to: endOf(end), value: operations.length, noise, seen, operations };
  });
}

/** A scan reads twice as many new keys as fit, one after another. */
function scanEndsOf(reads: readonly Operation[], { capacity = Number.POSITIVE_INFINITY }: Promises): Operation[] {
  const known = new Set<string | undefined>();
  let inRow = 0;
  return reads.filter(({ key }) => {
    inRow = known.has(key) ? 0 : inRow + 1;
    known.add(key);
    return inRow === 2 * capacity;
  });
}
