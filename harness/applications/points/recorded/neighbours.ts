/** Finds the requests of a suite that work on the same things, although other tests may run between them. */

import { isWrite } from '#harness/core/calls/effects';
import { stepIdOf } from '#harness/core/model/flow-step';
import { isSwitch } from '#harness/core/secrets/classify';
import { groupsOf, without } from '#harness/core/util/groups';
import { memoized } from '#harness/core/util/memoized';
import { isStatic, jsonIn, withoutQuery } from '../../record/capture/exchange.ts';
import { followsRead } from '../plan/holds.ts';
import { touches } from '../plan/races.ts';
import { fieldsOf, segmentsOf } from './fields.ts';
import type { GivenValue, Recorded } from './model.ts';
import { asRead } from './roles.ts';

/** How many requests away a neighbour may be. It keeps the work linear in the size of the suite. */
const horizon = 60;
/** A write races with this many other shapes. More would find rarer races, and take more of the budget. */
const maxPartners = 4;
/** Each try sends these reads. With too few, wrong data is only a suspicion. */
const maxReads = 5;
/** Of each shape, this many requests are considered. */
const maxExamples = 20;
/** Beyond this many changed rows, more show nothing new. */
const maxEffect = 10;

export type RecordedPair = readonly [earlier: Recorded, later: Recorded];

const tablesOf = memoized(({ changes }: Recorded) => new Set(changes.map(({ table }) => table)));

/** A statement may write a row without changing it. */
function effectOf({ changes }: Recorded): number {
  const textsOf = (isNew: boolean): string[] =>
    changes.filter((one) => one.isNew === isNew).map(({ row }) => JSON.stringify(row));
  const before = textsOf(false);
  const after = textsOf(true);
  const changedRows = Math.max(without(before, after).length, without(after, before).length);
  return Math.min(maxEffect, Math.max(1, changedRows));
}

const affects = (a: Recorded, b: Recorded): boolean =>
  touches({ tables: tablesOf(a) }, { tables: tablesOf(b), calls: b.calls });

/** Requests of one shape may differ in what they read before they write, which is where most races are. */
function withMostChecks(same: readonly Recorded[]): readonly Recorded[] {
  const counts = same.map(({ calls }) => {
    const checked = calls.filter((call) => isWrite(call) && followsRead(call, calls));
    return new Set(checked.map(({ label }) => label)).size;
  });
  const most = counts.reduce((a, b) => Math.max(a, b));
  return same.filter((_, index) => counts[index] === most);
}

/** A read that asks no store may show a file or the application's memory. Most such reads are pages, health checks and metrics. */
function mayShowWithoutCall(write: Recorded, { exchange }: Recorded): boolean {
  if (write.hasChangedFiles) return !isStatic(exchange);
  const written = `${withoutQuery(write.exchange.path)}/`;
  const read = `${withoutQuery(exchange.path)}/`;
  return jsonIn(exchange.response) !== undefined && (written.startsWith(read) || read.startsWith(written));
}

/** Its rows, the values that it passes on or takes, and the names that it sends. */
const thingsOf = memoized(({ exchange, changes, gives, needs }: Recorded): ReadonlySet<GivenValue | string> => {
  const segments = segmentsOf(exchange);
  const names = [...segments, ...fieldsOf(exchange).map(([, value]) => value), exchange.headers.authorization ?? ''];
  return new Set([
    ...changes.map(({ table, row }) => table + JSON.stringify(row)),
    ...gives,
    ...needs,
    ...segments.map((_, index) => segments.slice(0, index + 1).join('/')),
    ...names.filter((name) => !isSwitch(name)),
  ]);
});

export class Neighbours {
  readonly #requests: readonly Recorded[];
  readonly #counts = new Map<GivenValue | string, number>();

  constructor(requests: readonly Recorded[]) {
    this.#requests = requests;
    for (const request of requests) {
      for (const thing of thingsOf(request)) this.#counts.set(thing, (this.#counts.get(thing) ?? 0) + 1);
    }
  }

  /** One write of each shape: the one that changes the most rows, weighed by how closely the suite looks at them. */
  examples(): readonly Recorded[] {
    const writes = this.#requests.filter(({ role }) => role === 'write');
    const attention = (write: Recorded): number =>
      Math.max(Number.EPSILON, ...this.#readsOf(write).map((read) => this.#closeness(write, read)));
    return groupsOf(writes, ({ step }) => stepIdOf(step)).map(
      (same) =>
        highestFirst(
          withMostChecks(same).slice(0, maxExamples),
          (write) => effectOf(write) * attention(write),
        )[0] as Recorded,
    );
  }

  /** For any two shapes that meet in the suite, their closest requests. The closest pairs come first. */
  pairs(): readonly RecordedPair[] {
    const all = this.#requests
      .filter(({ role }) => role === 'write')
      .flatMap((a) => [...this.#partnersOf(a), ...this.#losersTo(a)].map((b): RecordedPair => [a, b]))
      // No client can send a value before it has been told.
      .filter(
        ([a, b]) => !b.needs.some(({ producer, place }) => producer === a.position && !place.startsWith('cookie')),
      );
    const shapesOf = (pair: RecordedPair): string => String(pair.map(({ step }) => stepIdOf(step)).sort());
    return groupsOf(
      highestFirst(all, ([a, b]) => this.#closeness(a, b)),
      shapesOf,
    ).map(([closest]) => closest);
  }

  /** The part of the suite that can show the effect of a write: itself, the writes that build on it, and their reads. */
  around = memoized((write: Recorded): readonly Recorded[] => {
    const partners = this.#partnersOf(write);
    const reads = [write, ...partners].flatMap(this.#readsOf);
    const distinct = groupsOf(reads, ({ exchange }) => exchange.path + exchange.body).map(([first]) => first);
    // A partner may need the ETag or the form that a read gave it.
    const producers = partners
      .flatMap(({ needs }) => needs.map(({ producer }) => this.#requests[producer] as Recorded))
      .filter(({ role, position }) => role === 'read' && position > write.position);
    const others = new Set([...partners, ...distinct.slice(0, maxReads), ...producers]);
    return [write, ...[...others].sort((a, b) => a.position - b.position)];
  });

  before = ({ position }: Recorded): readonly Recorded[] =>
    this.#requests.slice(Math.max(0, position - horizon), position);

  #after = ({ position }: Recorded): readonly Recorded[] => this.#requests.slice(position + 1, position + 1 + horizon);

  #partnersOf = memoized((a: Recorded): readonly Recorded[] => {
    const writes = this.#after(a).filter((b) => b.role === 'write' && (affects(a, b) || affects(b, a)));
    const byShape = groupsOf(this.#closestFirst(a, writes), ({ step }) => stepIdOf(step));
    return byShape.slice(0, maxPartners).map(([closest]) => closest);
  });

  /** A request of the same route that was refused or did nothing after a look at this one's table, as for the last seat. */
  #losersTo(a: Recorded): readonly Recorded[] {
    const refused = this.#after(a).filter(
      (b) => ['refused', 'idle'].includes(b.role) && b.route === a.route && affects(a, b),
    );
    return this.#closestFirst(a, refused).slice(0, 1);
  }

  #readsOf = memoized((write: Recorded): readonly Recorded[] => {
    // An earlier read must not hand the write another token than the recorded one.
    const earlier = this.before(write).filter(({ gives }) => gives.every(({ place }) => place.startsWith('json')));
    const reads = [...this.#after(write), ...earlier, write]
      .map(asRead)
      .filter((read) => read.role === 'read' && (read.calls.length > 0 || mayShowWithoutCall(write, read)));
    // A view, a cache or a long list of columns may hide the name of the table, so other reads follow.
    const sorted = highestFirst(this.#closestFirst(write, reads), (read) => Number(affects(write, read)));
    const byRoute = groupsOf(sorted, ({ route }) => route);
    // A transfer is checked with two reads of one route.
    return [...byRoute.map(([first]) => first), ...byRoute.flatMap((same) => same.slice(1, 2))].slice(0, maxReads);
  });

  #closestFirst = (a: Recorded, others: readonly Recorded[]): readonly Recorded[] =>
    highestFirst(others, (b) => this.#closeness(a, b));

  /** The rarer a shared thing is, the more it counts. Distance decides between tests that use the same names. */
  #closeness(a: Recorded, b: Recorded): number {
    let sum = 0;
    for (const thing of thingsOf(a)) if (thingsOf(b).has(thing)) sum += 1 / (this.#counts.get(thing) as number);
    // Any later request is nearer than an earlier one.
    const distance = b.position > a.position ? b.position - a.position : horizon + a.position - b.position;
    return sum / (horizon + distance);
  }
}

const highestFirst = <Item>(items: readonly Item[], scoreOf: (item: Item) => number): readonly Item[] =>
  items
    .map((item) => ({ item, score: scoreOf(item) }))
    .sort((a, b) => b.score - a.score)
    .map(({ item }) => item);
