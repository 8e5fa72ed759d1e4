/** What a history says about the changes of a store, and about the watches on them. */
import { isOk } from '#harness/core/measure/outcomes';
import type { Json, Nanos, Operation } from '#harness/core/model/types';
import { groupBy } from '#harness/core/util/groups';
import { type Received, receivedBy } from '#workloads/search/play/watches';

export interface Watch {
  readonly operation: Operation;
  readonly events: readonly Received[];
  /** It must have received all events with versions from `first` to `last`. */
  readonly first: number;
  readonly last: number;
}

/** An event that some watch has received. */
export interface Fact extends Received {
  readonly watch: Watch;
  /** The requests that may have caused it. */
  readonly causes: readonly Operation[];
  /** It happened between these times. */
  readonly earliest: Nanos;
  readonly latest: Nanos;
}

export interface Evidence {
  readonly watches: readonly Watch[];
  /** In order of their versions. */
  readonly facts: readonly Fact[];
  /** The requests that may have changed a key, by `idOfChange`. */
  readonly changes: ReadonlyMap<string, readonly Operation[]>;
}

export const idOfChange = (key: string | undefined, value: Json): string => JSON.stringify([key, value]);
export const idOfEvent = ({ key, version }: Received): string => JSON.stringify([key, version]);

/** The value that a request stores, or undefined if it is no change. */
export function storedBy({ action, input }: Operation): Json | undefined {
  if (action === 'cas') return (input as readonly Json[])[1];
  return action === 'write' || action === 'delete' ? input : undefined;
}

/** A request without a definite answer may take effect at any later time. */
export const latestEffectOf = (one: Operation): Nanos =>
  isOk(one) ? (one.returnedAt as Nanos) : Number.POSITIVE_INFINITY;

export function evidenceOf(operations: readonly Operation[]): Evidence {
  const lists = new Set(operations.filter(({ action }) => action === 'append').map(({ key }) => key));
  const watches = operations.flatMap((operation): Watch | [] => {
    const events = receivedBy(operation).filter(({ key }) => !lists.has(key));
    const versions = events.map(({ version }) => version).sort((a, b) => a - b);
    const [lowest, last] = [versions[0], versions.at(-1)];
    if (lowest === undefined || last === undefined) return [];
    return { operation, events, first: (operation.input as number | null) ?? lowest, last };
  });
  const changes = groupBy(
    operations.filter((one) => storedBy(one) !== undefined && one.completion.type !== 'fail'),
    (one) => idOfChange(one.key, storedBy(one) as Json),
  );
  const facts = new Map<string, Fact>();
  // The watch that ended first rules out the most causes.
  for (const watch of watches.toSorted((a, b) => endOf(a) - endOf(b))) {
    for (const event of watch.events) {
      if (!facts.has(idOfEvent(event))) facts.set(idOfEvent(event), factOf(event, watch, changes));
    }
  }
  return { watches, changes, facts: [...facts.values()].sort((a, b) => a.version - b.version) };
}

export const endOf = ({ operation }: Watch): Nanos => operation.returnedAt as Nanos;

function factOf(event: Received, watch: Watch, changes: Evidence['changes']): Fact {
  const causes = (changes.get(idOfChange(event.key, event.value)) ?? []).filter((one) => one.calledAt <= endOf(watch));
  const earliest = causes[0]?.calledAt ?? 0;
  const latest = causes.reduce((last, one) => Math.max(last, latestEffectOf(one)), earliest);
  return {
    ...event,
    watch,
    causes,
    earliest,
    latest: Math.min(causes.length > 0 ? latest : endOf(watch), endOf(watch)),
  };
}
