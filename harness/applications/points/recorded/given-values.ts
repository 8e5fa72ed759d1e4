/** Follows the values that pass from an answer into later requests, and puts those of a replay in their place. */

import { groupsOf } from '#harness/core/util/groups';
import type { Change } from '../../changes/source.ts';
import type { Exchange } from '../../record/capture/exchange.ts';
import { isIdName, isSmallNumber, looksGenerated, nounOf } from '../../record/plan/hints.ts';
import { valuesOfAnswer } from './answer-values.ts';
import { sentTextOf } from './fields.ts';
import type { Captured, GivenValue, Recorded } from './model.ts';

/** Such as the device ID `QBUAZIFURK`. */
const codeOfCapitals = /^[A-Z]{10}[A-Z]*$/;
/** Four or more letters and digits, which no encoding of a value changes. */
const longRun = /[a-z\d]{4}[a-z\d]*/gi;

const isGenerated = (value: string): boolean => looksGenerated(value) || codeOfCapitals.test(value);
const runsIn = (text: string): readonly string[] => text.match(longRun) ?? [];
/** A name and a number, as in `orders/7`, `"orderId": 7` and `order_id=7`. */
const namedNumber = /(?<![a-z_-])([a-z_-]+)((?:%5[BD]|%2F|[\]"\\ :=/[]){1,8})(\d+)(?![\w-])/gi;

/** For each request, the values that it took from earlier answers. */
export function needsOf(requests: readonly Captured[], routes: readonly string[]): readonly (readonly GivenValue[])[] {
  const texts = new GivenTexts();
  const numbers = new Map<string, GivenValue>();
  return requests.map((request, position) => {
    const sent = sentTextOf(request.exchange);
    const route = routes[position] ?? '';
    const numbered = [...sent.matchAll(namedNumber)].flatMap(
      ([, name = '', , number]) => numbers.get(`${nounOf(name) ?? nounOf(route)} ${number}`) ?? [],
    );
    const needs = new Set([...texts.takenBy(sent), ...numbered]);

    const inserted = insertedIds(request.changes);
    for (const [place, value] of valuesOfAnswer(request.exchange)) {
      if (isGenerated(value)) texts.add({ value, place, producer: position });
      const nouns = inserted.get(value);
      if (nouns !== undefined && mayHoldId(place))
        addNumber(numbers, { value, place, producer: position }, nouns, route);
    }
    return [...needs];
  });
}

/** As in `{ "id": 7 }`, `Location: /orders/7`, or a body that is only `7`. */
const mayHoldId = (place: string): boolean =>
  isIdName(place) || place.startsWith('header location') || place.startsWith('text');

/** Files a new row's small ID under each noun by which later requests may call it, such as `order 7`. */
function addNumber(numbers: Map<string, GivenValue>, given: GivenValue, nouns: Set<string>, route: string): void {
  // The route may use another word than the table, but `add-product` does not create the product that exists already.
  const ofRoute = nounOf(route) ?? '';
  if (!numbers.has(`${ofRoute} ${given.value}`)) nouns.add(ofRoute);
  for (const noun of nouns) {
    const key = `${noun} ${given.value}`;
    const existing = numbers.get(key);
    const isOfSameAnswer = existing?.producer === given.producer;
    if (isOfSameAnswer && fitOf(existing, noun) >= fitOf(given, noun)) continue;
    numbers.set(key, { ...given, nouns: new Set([noun]) });
  }
}

/** In a new database, many IDs are 1. That of an order is in `order.id`, or else in a plain `id`, but hardly in `user_id`. */
function fitOf({ place }: GivenValue, noun: string): number {
  const named = place.startsWith('json') ? nounOf(place) : undefined;
  if (named === undefined) return 1;
  return named === noun ? 2 : 0;
}

/** By small ID: the nouns of the tables that got such a row. */
function insertedIds(changes: readonly Change[]): Map<string, Set<string>> {
  const idOf = ({ row }: Change): string => String(Object(row).id ?? Object.values(Object(row))[0]);
  const inserted = new Map<string, Set<string>>();
  for (const versions of groupsOf(changes, (change) => `${change.table} ${idOf(change)}`)) {
    const id = idOf(versions[0]);
    // An update has an old and a new version, and an insert has only a new one.
    const newVersions = versions.filter(({ isNew }) => isNew).length;
    const isInserted = newVersions > versions.length - newVersions;
    if (!isInserted || !isSmallNumber(id)) continue;
    inserted.set(id, (inserted.get(id) ?? new Set<string>()).add(nounOf(versions[0].table) ?? ''));
  }
  return inserted;
}

/** Indexes each value by one run of its letters and digits, so that a lookup does not grow with the suite. */
class GivenTexts {
  readonly #byRun = new Map<string, GivenValue[]>();
  readonly #values = new Set<string>();
  readonly #sentRuns = new Set<string>();

  /** Only the first answer with a value gives it, and only if the client has not made it up. */
  add(given: GivenValue): void {
    const crowdOf = (run: string): number => this.#byRun.get(run)?.length ?? 0;
    const [rarest] = runsIn(given.value)
      .filter((run) => !this.#sentRuns.has(run))
      .sort((a, b) => crowdOf(a) - crowdOf(b));
    if (rarest === undefined || this.#values.has(given.value)) return;
    this.#values.add(given.value);
    const crowd = this.#byRun.get(rarest) ?? [];
    crowd.push(given);
    this.#byRun.set(rarest, crowd);
  }

  takenBy(sent: string): readonly GivenValue[] {
    const runs = new Set(runsIn(sent));
    for (const run of runs) this.#sentRuns.add(run);
    return [...runs].flatMap((run) => this.#byRun.get(run) ?? []).filter(({ value }) => sent.includes(value));
  }
}

/** The values that this answer of a replay has in place of the recorded ones. */
export function givenAgain({ gives }: Recorded, answer: Exchange): ReadonlyMap<GivenValue, string> {
  if (gives.length === 0) return new Map();
  const values = valuesOfAnswer(answer);
  const present = new Set(values.values());
  return new Map(
    gives.map((given) => {
      // An item may only have moved in its list.
      const isKept = given.nouns === undefined && present.has(given.value);
      return [given, isKept ? given.value : values.get(given.place) || given.value];
    }),
  );
}

const formEncoded = (value: string): string => String(new URLSearchParams({ value })).slice('value='.length);

/** @param isEncoded a new value must be percent-encoded here, even if the recorded one had no need */
export function withValues(
  text: string,
  { needs, route }: Recorded,
  values: ReadonlyMap<GivenValue, string>,
  isEncoded = false,
): string {
  const changed = needs.filter((given) => (values.get(given) ?? given.value) !== given.value);
  let result = text.replace(namedNumber, (whole, name: string, separator: string, number: string) => {
    const noun = nounOf(name) ?? nounOf(route) ?? '';
    const given = changed.find(({ value, nouns }) => value === number && nouns?.has(noun));
    return given === undefined ? whole : name + separator + values.get(given);
  });
  for (const given of changed.filter(({ nouns }) => nouns === undefined)) {
    const encodings = isEncoded ? [formEncoded, encodeURIComponent, String] : [String, encodeURIComponent, formEncoded];
    const encode = encodings.find((one) => result.includes(one(given.value))) ?? String;
    result = result.replaceAll(encode(given.value), () => encode(values.get(given) as string));
  }
  return result;
}
