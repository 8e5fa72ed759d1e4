/** A read fails, or lacks its value, only because the store does. */

import { breaches } from '#checkers/lib/breaches';
import { precedes } from '#harness/core/history/precedes';
import { formatLongDuration } from '#harness/core/measure/format';
import { hasErrorKind } from '#harness/core/measure/outcomes';
import { wasServed } from '#harness/core/measure/stub-traffic';
import type { History, NodeId, Operation } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { largestSoFar, lastWhile } from '#harness/core/util/sorted';
import { endOf, indicesOf, isOk, successesOf } from '../../parts/history.ts';
import { never, spanOf } from '../../parts/intervals.ts';
import { noiseOf } from '../../parts/limits.ts';
import type { Promises } from '../options.ts';
import { firstAtEachNode, hasValue, isLoad, isServerError, outcomeOf } from './reads.ts';
import { longestLoad } from './stampede.ts';
import type { Timeline } from './timeline.ts';
import { hasFailed, mayLoseLoad, slackAt, timelinesOf } from './timeline.ts';

export const readsThrough = (promises: Promises): Checker =>
  breaches({
    name: 'readsThrough',
    anomaly: 'missing-value',
    what: 'reads while the store worked',
    cases(history) {
      if (!promises.readsThrough) return [];
      const firstAnswers = firstAtEachNode(successesOf(history, 'read'));
      return timelinesOf(history, promises).flatMap((timeline) => {
        const { key, reads, loads, failingUntil } = timeline;
        const isUnserved = unservedIn(history, timeline);
        const lastToSettle = largestSoFar(loads, ({ settledAt }) => settledAt);
        function storeWorked(read: Operation): boolean {
          // An error may be cached until a later load has replaced it.
          const lastLoad = lastWhile(lastToSettle, ({ settledAt }) => settledAt <= read.calledAt);
          const mayFollowFailure = failingUntil(endOf(read)) > (lastLoad?.missedAt ?? 0);
          const ownLoad = lastWhile(loads, ({ startedAt }) => startedAt <= endOf(read));
          return !mayFollowFailure && (ownLoad === undefined || ownLoad.endedAt - ownLoad.startedAt <= longestLoad);
        }
        return reads
          .filter((read) => comesAfter(firstAnswers, read) && storeWorked(read))
          .map((read) => ({
            at: endOf(read),
            operations: indicesOf([lastWhile(loads, ({ startedAt }) => startedAt < read.calledAt)?.read, read]),
            breach: isUnserved(read)
              ? `Missing value: a read of ${key} ${outcomeOf(read)}, although the store worked.`
              : undefined,
          }));
      });
    },
  });

export const forgetsFailures = (promises: Promises): Checker =>
  breaches({
    name: 'forgetsFailures',
    anomaly: 'cached-failure',
    what: 'reads after a failed load',
    cases(history) {
      if (!promises.forgetsFailures) return [];
      return timelinesOf(history, promises).flatMap((timeline) => {
        const { key, reads, loads, loadingUntil } = timeline;
        const isUnserved = unservedIn(history, timeline);
        return reads.flatMap((read) => {
          const last = lastWhile(loads, ({ startedAt }) => startedAt < read.calledAt);
          if (last === undefined || !hasFailed(last) || last.settledAt > read.calledAt) return [];
          if (mayLoseLoad(timeline, read)) return [];
          const hasLoaded = loadingUntil(endOf(read) + slackAt(history, endOf(read))) > read.calledAt;
          const delay = formatLongDuration(read.calledAt - last.endedAt);
          const breach = `Cached failure: a read of ${key} ${outcomeOf(read)} without asking the store, ${delay} after a load had failed.`;
          const operations = indicesOf([last.read, read]);
          return { at: endOf(read), operations, breach: isUnserved(read) && !hasLoaded ? breach : undefined };
        });
      });
    },
  });

function comesAfter(firstByNode: ReadonlyMap<NodeId, Operation>, read: Operation): boolean {
  const first = firstByNode.get(read.node);
  return first !== undefined && precedes(first, read);
}

/** Returns a function that tells whether a read failed through the cache's own doing, or lacked a value that its key has. */
function unservedIn(history: History, timeline: Timeline): (read: Operation) => boolean {
  const { reads, requests } = timeline;
  const firstValues = firstAtEachNode(reads.filter(hasValue));
  // If the store had a value before the first read, "not found" was never true.
  const [first] = requests;
  const wasStored =
    first !== undefined && !isLoad(first) && wasServed(first) && (first.endedAt ?? never) <= (reads[0]?.calledAt ?? 0);
  return (read) => {
    if (isOk(read)) return !hasValue(read) && (wasStored || comesAfter(firstValues, read));
    if (noiseOf(history, spanOf(read)) > longestLoad) return false;
    return hasErrorKind(read.completion, 'timeout') || (isServerError(read) && !mayLoseLoad(timeline, read));
  };
}
