/** Follows each event from its `publish` to its effects, which the operation `effects` or the stub shows. */

import { hookFault } from '#harness/core/model/steps';
import type { History, Json, Nanos, Operation } from '#harness/core/model/types';
import { memoized } from '#harness/core/util/memoized';
import { maxOf } from '#harness/core/util/sorted';
import type { Given } from '../../parts/definition.ts';
import { requestsTo, wasHeld, wasTaken } from '../../parts/dependency/dependency.ts';
import { namesIn } from '../../parts/dependency/keys.ts';
import { type Injected, injected, isOk, successesOf } from '../../parts/history.ts';
import { isPoisoning, waitsOf } from '../../parts/pipeline.ts';
import { recoveryTime } from '../../parts/restarts.ts';
import type { Promises } from '../options.ts';

export type Setup = Pick<Given<Promises>, 'promises' | 'has'> & { readonly recovery: Nanos };

export const setupOf = (given: Given<Promises>): Setup => ({ ...given, recovery: recoveryTime(given.service) });

/** The key of events that may be lost, because no consumer may have subscribed yet. */
export const warmUpKey = 'k0';

/** An event had its first effect between these times. */
export interface Arrival {
  readonly after: Nanos;
  readonly by: Nanos;
}

interface Effects {
  /** The IDs, oldest first and with repeats. */
  readonly effects: readonly Json[];
  readonly arrivals: ReadonlyMap<Json, Arrival>;
  /** `effects` is complete up to this time. */
  readonly seenAt: Nanos;
}

export const idsIn = (read: Operation | undefined): readonly Json[] => (read?.completion.output ?? []) as Json[];

/** The replays and wipes, after which all events take effect again. */
export const resetsOf = (history: History): Injected[] => injected(history, hookFault, 'wipe');

export function ledgerOf(history: History, { promises, has, recovery }: Setup, now = history.endedAt) {
  const resetAt = resetsOf(history).at(-1)?.from ?? 0;
  const seen = has('effects') ? fromReads(history, resetAt) : fromStub(history, promises, resetAt, now);
  const [parked, changes] = ['deadLetters', 'committed'].map((action) => successesOf(history, action).at(-1));
  const poisoned = history.faults.filter(isPoisoning).map(({ options }) => options.contains);
  const isPoison = ({ action, input }: Operation): boolean => action === 'poison' || poisoned.includes(input);
  const published = history.operations.filter(
    ({ action, key }) => ['publish', 'poison'].includes(action) && key !== warmUpKey,
  );
  const [done, committed] = [new Set([...seen.effects, ...idsIn(parked)]), new Set(idsIn(changes))];
  const owed = published.filter(
    (one) => (isOk(one) || committed.has(one.input)) && (has('deadLetters') || !isPoison(one)),
  );
  const activeAt = maxOf([
    ...published.map(({ returnedAt = now }) => returnedAt),
    ...[...seen.arrivals.values()].map(({ by }) => by),
  ]);
  const seenAt = Math.min(seen.seenAt, has('deadLetters') ? (parked?.calledAt ?? 0) : now);
  const { waitOf, isOverdue } = waitsOf(
    history,
    [...seen.arrivals.values()].map(({ after }) => after),
    recovery,
    promises.failsOver,
  );
  return {
    ...seen,
    published,
    owed,
    waitOf,
    isPoison,
    wasReset: resetAt > 0,
    deadLetters: idsIn(parked).length,
    missing: owed.filter(({ input }) => !done.has(input)),
    /** The events with an effect, but without a committed change. */
    phantoms: published.filter(
      ({ input }) => changes !== undefined && seen.arrivals.has(input) && !committed.has(input),
    ),
    /** Nothing has happened for so long that nothing more can be expected. */
    hasSettled: (margin = 0): boolean =>
      isOverdue(activeAt, Math.min(seenAt, changes?.calledAt ?? now), promises.deliversWithin + margin),
  };
}

/** Each read repeats all earlier effects, and the steps look at the ledger after every read. */
const addedSince = memoized((previous: Operation) =>
  memoized((read: Operation) => {
    const known = new Set(idsIn(previous));
    return idsIn(read).filter((id) => !known.has(id));
  }),
);

function fromReads(history: History, since: Nanos): Effects {
  const reads = successesOf(history, 'effects').filter(({ calledAt }) => calledAt >= since);
  const arrivals = new Map<Json, Arrival>();
  let after = since;
  for (const [position, read] of reads.entries()) {
    const previous = reads[position - 1];
    const added = previous === undefined ? idsIn(read) : addedSince(previous)(read);
    for (const id of added) if (!arrivals.has(id)) arrivals.set(id, { after, by: read.returnedAt as Nanos });
    after = read.calledAt;
  }
  return { effects: idsIn(reads.at(-1)), arrivals, seenAt: after };
}

function fromStub(history: History, { dependency }: Promises, since: Nanos, seenAt: Nanos): Effects {
  const taken = (dependency === undefined ? [] : requestsTo(history, dependency, since))
    .filter((request) => wasTaken(history, request))
    .map((request) => ({ ...request, at: wasHeld(history, request) ? (request.endedAt as Nanos) : request.startedAt }))
    .sort((a, b) => a.at - b.at);
  const effects: Json[] = [];
  const arrivals = new Map<Json, Arrival>();
  const scopes = new Set<string>();
  for (const { id: request, key = request, path, text, at } of taken) {
    const scope = `${path.split('?')[0]} ${key}`;
    for (const id of scopes.has(scope) ? [] : namesIn('event', `${path} ${text}`)) {
      effects.push(id);
      if (!arrivals.has(id)) arrivals.set(id, { after: at, by: at });
    }
    scopes.add(scope);
  }
  return { effects, arrivals, seenAt };
}
