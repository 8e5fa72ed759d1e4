/** A cache keeps what it has loaded, and serves it during a slow or failing refresh. */

import type { Case } from '#checkers/lib/breaches';
import { breaches } from '#checkers/lib/breaches';
import { formatLongDuration } from '#harness/core/measure/format';
import type { History, Nanos, Operation } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { lastWhile } from '#harness/core/util/sorted';
import type { Given } from '../../parts/definition.ts';
import { endOf, indicesOf, isOk } from '../../parts/history.ts';
import { spanOf, timeOf } from '../../parts/intervals.ts';
import { noiseOf, transitMargin } from '../../parts/limits.ts';
import type { Promises } from '../options.ts';
import type { Entry } from './entries.ts';
import { entriesOf, isFresh } from './entries.ts';
import { hasValue, isServerError, outcomeOf } from './reads.ts';
import type { Timeline } from './timeline.ts';

export const keepsValues = (given: Given<Promises>): Checker =>
  breaches({
    name: 'keepsFor',
    anomaly: 'needless-load',
    what: 'uses of a key whose value had to be kept',
    cases(history) {
      const { keepsFor } = given.promises;
      if (keepsFor === undefined) return [];
      return entriesOf(history, given).flatMap(([{ key, reads, loads }, entryAt]) => {
        // A hit on a young value says little about the promise.
        const lateReads = reads.filter(({ node, calledAt }) => {
          const entry = entryAt(node, calledAt);
          return (
            isFresh(entry, calledAt, keepsFor) && calledAt > (entry.source?.calledAt ?? entry.bornAt) + keepsFor / 2
          );
        });
        const needless = loads.flatMap(({ from, missedAt, startedAt, read }): Case[] => {
          const entry = entryAt(from, missedAt);
          if (!isFresh(entry, startedAt, keepsFor)) return [];
          const seen = `${from} loaded ${key} although its value was at most ${formatLongDuration(startedAt - entry.bornAt)} old`;
          const breach = `Needless load: ${seen} (\`keepsFor\`: promised at least ${formatLongDuration(keepsFor)}).`;
          return [{ at: startedAt, operations: indicesOf([entry.source, read]), breach }];
        });
        return [...needless, ...lateReads.map(({ calledAt }) => ({ at: calledAt, breach: undefined }))];
      });
    },
  });

export const servesDuringRefresh = (given: Given<Promises>): Checker =>
  breaches({
    name: 'staleWhileRevalidate',
    anomaly: 'blocked-read',
    what: 'reads during a slow refresh',
    cases: (history) =>
      readsOfEntries(history, given, given.promises.staleWhileRevalidate).flatMap(
        ({ read, entry, timeline, until }) => {
          const dueAt = read.calledAt + transitMargin + noiseOf(history, spanOf(read));
          const refresh = lastWhile(timeline.loads, ({ startedAt }) => startedAt < dueAt);
          if (refresh === undefined || refresh.endedAt < dueAt || dueAt > until) return [];
          // A failed refresh may drop the value.
          if (timeline.failingUntil(dueAt) > entry.filledAt) return [];
          const wait = `a read of ${read.key} waited ${formatLongDuration(timeOf(read))} for a refresh`;
          const breach = `Blocked read: ${wait}, although ${read.node} had a value that it may serve.`;
          const operations = indicesOf([entry.source, refresh.read, read]);
          return { at: endOf(read), operations, breach: endOf(read) >= refresh.endedAt ? breach : undefined };
        },
      ),
  });

export const servesAfterFailure = (given: Given<Promises>): Checker =>
  breaches({
    name: 'staleIfError',
    anomaly: 'missing-value',
    what: 'reads after a failed refresh',
    cases: (history) =>
      readsOfEntries(history, given, given.promises.staleIfError).flatMap(({ read, entry, timeline, until }) => {
        if (endOf(read) > until || timeline.failingUntil(endOf(read)) <= entry.filledAt) return [];
        const hadValue = entry.source !== undefined && (entry.source.action === 'write' || hasValue(entry.source));
        const isLost = isServerError(read) || (isOk(read) && hadValue && !hasValue(read));
        const breach = `Missing value: a read of ${read.key} ${outcomeOf(read)} after a failed refresh, although ${read.node} had a value that it may serve.`;
        return { at: endOf(read), operations: indicesOf([entry.source, read]), breach: isLost ? breach : undefined };
      }),
  });

interface ReadOfEntry {
  readonly read: Operation;
  readonly entry: Entry;
  readonly timeline: Timeline;
  /** The entry must be served until then. */
  readonly until: Nanos;
}

function readsOfEntries(history: History, given: Given<Promises>, staleFor: Nanos | undefined): ReadOfEntry[] {
  if (staleFor === undefined) return [];
  const lifetime = (given.promises.keepsFor ?? 0) + staleFor;
  return entriesOf(history, given).flatMap(([timeline, entryAt]) =>
    timeline.reads.flatMap((read) => {
      const entry = entryAt(read.node, read.calledAt);
      if (entry === undefined) return [];
      return { read, entry, timeline, until: Math.min(entry.safeUntil, entry.bornAt + lifetime) };
    }),
  );
}
