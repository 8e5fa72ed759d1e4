/** Finds the requests to stubs that belong to a waterfall, and the operation that made each of them. */
import type { Interval } from '../../harness/core/measure/phases.ts';
import { type StubExchange, stubExchangesOf, wasServed } from '../../harness/core/measure/stub-traffic.ts';
import { stubNotes } from '../../harness/core/model/stack/stub.ts';
import type { History, Nanos, Operation } from '../../harness/core/model/types.ts';
import { groupBy } from '../../harness/core/util/groups.ts';

export interface Request extends StubExchange {
  /** The keys and events that it mentions. */
  readonly names: readonly string[];
  /** The operations that may have made it. */
  readonly senders: readonly Operation[];
}

/** Contracts name keys and events so that they can be found in a request of any format: `key0001`, and later `key999010000`. */
const generatedName = /(key|event)(999\d{6}|\d{4})/g;

export const namesIn = (text: string): string[] => [...new Set(text.match(generatedName))];

export const namesOf = ({ key, input }: Operation): string[] => namesIn(`${key} ${JSON.stringify(input)}`);

export function requestsOf(history: History, shown: readonly Operation[], { from, to }: Interval): Request[] {
  const isShown = new Set(shown);
  const shownNames = new Set(shown.flatMap(namesOf));
  const byName = groupBy(history.operations, (operation) => namesOf(operation)[0]);
  const exchanges = stubExchangesOf(history).map((one) => ({ ...one, names: namesIn(`${one.path} ${one.text}`) }));
  const passedOn = new Set(exchanges.flatMap(({ names }) => names));
  const openAt = openOperationsIn(history);
  function mayHaveSent(operation: Operation, names: readonly string[]): boolean {
    if (names.length > 0) return namesOf(operation).some((name) => names.includes(name));
    // If the service passes keys on, a request without one is background work, such as a health check.
    return !namesOf(operation).some((name) => passedOn.has(name));
  }
  const requests = exchanges.flatMap((exchange): Request[] => {
    const { names, startedAt } = exchange;
    const uses = names.filter((name) => shownNames.has(name)).map((name) => byName.get(name) ?? []);
    if (names.length > 0 && uses.length === 0) return [];
    // A batch or an event may arrive long after its operation, but no other operation has that name.
    if (uses.length > 0 && uses.every(({ length }) => length === 1)) return [{ ...exchange, senders: uses.flat() }];
    if (startedAt < from || startedAt > to) return [];
    const senders = openAt(startedAt).filter((operation) => mayHaveSent(operation, names));
    const belongsToOthers = senders.length > 0 && !senders.some((one) => isShown.has(one));
    return belongsToOthers ? [] : [{ ...exchange, senders }];
  });
  return withoutBystanders(requests);
}

/** Returns a function that must be called with times that never go back. */
function openOperationsIn({ operations }: History): (at: Nanos) => readonly Operation[] {
  const waiting = operations.toReversed();
  let open: Operation[] = [];
  return (at) => {
    while ((waiting.at(-1)?.calledAt ?? Infinity) <= at) open.push(...waiting.splice(-1));
    open = open.filter(({ returnedAt = Infinity }) => at <= returnedAt);
    return open;
  };
}

/** Leaves out the hosts that only passed their health checks. */
function withoutBystanders(requests: readonly Request[]): Request[] {
  const isRoutine = (one: Request): boolean =>
    one.names.length === 0 && one.senders.length === 0 && one.method === 'GET' && wasServed(one);
  const involved = new Set(requests.filter((one) => !isRoutine(one)).map(({ host }) => host));
  return requests.filter(({ host }) => involved.has(host));
}

/** What to say of an operation without a request. Undefined if the history cannot prove that it had none. */
export function noRequestText(history: History): string | undefined {
  const [host, ...others] = new Set(stubExchangesOf(history).map((one) => one.host));
  if (host === undefined || history.events.some(({ name }) => name === stubNotes.full)) return undefined;
  return `no request to ${others.length === 0 ? host : 'any stub'}`;
}
