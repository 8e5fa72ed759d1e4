/**
 * Finds the calls and log lines that belong to an operation. Services are not instrumented, so the only evidence is their text:
 * the operation's key, an ID from its response, or a transaction with such a call. Being concurrent is not evidence.
 */

import { escapeRegExp } from 'es-toolkit';
import type { Interval } from '../../harness/core/measure/phases.ts';
import { drawnInputOf, isRecordedStep, stepInputOf } from '../../harness/core/model/flow-step.ts';
import type { Call, History, Json, Operation } from '../../harness/core/model/types.ts';
import type { LogLine, TracedRequest } from '../../harness/core/trace/trace.ts';

export interface GroupedCall extends Call {
  /** The ID of the first call of its transaction. */
  readonly transaction?: number;
}

export interface Records {
  readonly requests: readonly TracedRequest[];
  /** In order of `sentAt`. */
  readonly calls: readonly GroupedCall[];
  readonly logs: readonly LogLine[];
}

/** Why a record is attributed to an operation. */
export interface Link {
  readonly by: 'key' | 'id' | 'reply' | 'transaction';
  /** The key or ID. */
  readonly term: string;
  /** False if the term may occur by chance, or may belong to another operation. */
  readonly isCertain: boolean;
}

export interface Attribution {
  /** The operation and its repeats, in order. */
  readonly attempts: readonly Operation[];
  readonly links: ReadonlyMap<GroupedCall | LogLine, Link>;
}

interface Term extends Link {
  isInRequest(text: string): boolean;
  /** Replies and log lines are full of counts and times, so a short ID needs a name or a list around it. */
  isInOutput(text: string): boolean;
}

/** Sorts the calls, and marks those of each SQL or Redis transaction. */
export function groupTransactions(calls: readonly Call[]): GroupedCall[] {
  const sorted = calls.toSorted((a, b) => a.sentAt - b.sentAt || a.id - b.id);
  const transactions = new Map<Call, number>();
  const connections = new Map<number, { readonly isOpen: boolean; readonly calls: Call[] }>();
  for (const call of sorted) {
    const begins = /^(BEGIN|MULTI)\b/.test(call.label);
    const ends =
      /\b(COMMIT|ROLLBACK|EXEC|DISCARD)$/.test(call.label) && !/^rollback\s+(\w+\s+)?to\b/i.test(call.request);
    const current = (begins ? undefined : connections.get(call.connection)) ?? { isOpen: begins, calls: [] };
    connections.set(call.connection, current);
    current.calls.push(call);
    const first = (current.calls[0] as Call).id;
    if (current.isOpen) transactions.set(call, first);
    // Without autocommit, MySQL begins a transaction with the first statement.
    else if (ends && call.protocol === 'mysql') for (const member of current.calls) transactions.set(member, first);
    if (ends) connections.delete(call.connection);
  }
  return sorted.map((call) => {
    const transaction = transactions.get(call);
    return transaction === undefined ? call : { ...call, transaction };
  });
}

/** Indexes a run once, and returns the function that attributes records to one of its operations. */
export function createAttribution(history: History, records: Records): (operation: Operation) => Attribution {
  const byKey = groupBy(history.operations, ({ key }) => key);
  const transactions = groupBy(records.calls, ({ transaction }) => transaction);
  const requestOf = (one: Operation): string => (stepInputOf(one) ? 'flow' : JSON.stringify([one.action, one.input]));
  // In other workloads, a key names an object that many unrelated operations read and write.
  const keysNameRequests = [...byKey.values()].every((same) => new Set(same.map(requestOf)).size === 1);
  const intervalOf = ({ calledAt, returnedAt = history.endedAt }: Operation): Interval => ({
    from: calledAt,
    to: returnedAt,
  });

  return (operation) => {
    // A recorded request does not send its key, and shares it with the same request of other tries.
    const key = isRecordedStep(operation.action) ? undefined : operation.key;
    const sameKey = byKey.get(key) ?? [operation];
    const isOwnKey = keysNameRequests && key !== undefined;
    const attempts = isOwnKey ? sameKey.filter(({ action }) => action === operation.action) : [operation];
    const own = intervalOf(operation);
    const { from, to } = isOwnKey ? { from: (attempts[0] as Operation).calledAt, to: Number.POSITIVE_INFINITY } : own;
    const isContested = sameKey.some(
      (other) => !attempts.includes(other) && other.calledAt <= own.to && intervalOf(other).to >= own.from,
    );
    const terms = [
      ...(key === undefined || key === '' ? [] : [termOf('key', key, /\D/.test(key), !isContested, ['key'])]),
      ...idsOf(attempts, records.requests).map(([name, id]) =>
        termOf('id', id, id.length >= 8, isOwnKey, [name, operation.action]),
      ),
    ];
    const namesAnother = (text: string): boolean =>
      text.match(/[\w-]+/g)?.some((word) => word !== key && /\D/.test(word) && byKey.has(word)) === true;
    const links = new Map<GroupedCall | LogLine, Link>();
    const earlier = new Set(records.calls.filter(({ sentAt }) => sentAt < from).map(({ request }) => request));
    const calls = records.calls.filter(({ sentAt }) => sentAt >= from && sentAt <= to);
    for (const term of terms.toSorted((a, b) => Number(b.isCertain) - Number(a.isCertain))) {
      const isByChance = (texts: readonly string[]): boolean =>
        term.by === 'id' && !term.isCertain && texts.some(namesAnother);
      const { by, isCertain } = term;
      const link = { by, term: term.term, isCertain };
      const matches = calls.filter((call) => {
        if (links.has(call) || !term.isInRequest(call.request)) return false;
        // A poll with `LIMIT 1` has nothing to do with order 1.
        if (by === 'id' && !isCertain && earlier.has(call.request)) return false;
        return !isByChance((transactions.get(call.transaction) ?? [call]).map(({ request }) => request));
      });
      for (const call of matches) links.set(call, link);
      for (const member of matches.flatMap(({ transaction }) => transactions.get(transaction) ?? [])) {
        if (!links.has(member)) links.set(member, { ...link, by: 'transaction' });
      }
      for (const line of records.logs) {
        if (line.at < from || line.at > to || links.has(line)) continue;
        if (term.isInOutput(line.text) && !isByChance([line.text])) links.set(line, link);
      }
    }
    // A worker learns of a job from a reply. Later replies of that kind, and lists of many keys, only show that the record exists.
    const seen = new Set<string>();
    for (const call of calls) {
      const { reply = '', label } = call;
      const term = links.has(call) || seen.has(label) ? undefined : terms.find(({ isInOutput }) => isInOutput(reply));
      if (term === undefined || namesAnother(`${call.request} ${reply}`)) continue;
      seen.add(label);
      links.set(call, { by: 'reply', term: term.term, isCertain: false });
    }
    return { attempts, links };
  };
}

/** Matches the text as a whole word: `order-1` is not in `order-18`, and `19` is not in `05:19:22`, `$19` or `1.19`. */
export const wordPattern = (text: string): string =>
  /^\d+$/.test(text)
    ? `(?<![\\w$.-]|\\d:)${text}(?![\\w-]|[.:]\\d)`
    : `(?<![A-Za-z0-9])${escapeRegExp(text)}(?![A-Za-z0-9])`;

/** @param names what a log line may call the term, as in `order=19` */
function termOf(by: Link['by'], term: string, isDistinct: boolean, isOwn: boolean, names: readonly string[]): Term {
  const word = new RegExp(wordPattern(term));
  const name = `(?:(?<![a-z])|_)(?:id|${names.map(escapeRegExp).join('|')})(?:_?id|s)?\\W{1,5}`;
  const named = new RegExp(`(?:${name}|^\\[(?:.*, )?"?)${wordPattern(term)}`, 'i');
  const isInRequest = (text: string): boolean => text.includes(term) && word.test(text);
  const isInOutput = (text: string): boolean => isInRequest(text) && (isDistinct || named.test(text));
  return { by, term, isCertain: isDistinct && isOwn, isInRequest, isInOutput };
}

/** More IDs than this are a listing, not what the request created. */
const maxIds = 8;

/** The fields such as `id` and `orderId` in the responses, unless the client sent their values itself. */
function idsOf(attempts: readonly Operation[], requests: readonly TracedRequest[]): (readonly [string, string])[] {
  const indices = new Set(attempts.map(({ index }) => index));
  const first = attempts[0] as Operation;
  const responses = [
    ...attempts.map(({ completion }) => (completion.type === 'ok' ? completion.output : null)),
    ...requests
      .filter(({ operation, method, status = 500 }) => indices.has(operation) && method !== 'GET' && status < 300)
      .map(({ responseBody }) => parsed(responseBody?.text ?? '')),
    ...Object.values(stepInputOf(first)?.outputs ?? {}),
  ];
  const input = drawnInputOf(first);
  const sent = new Set([first.key, '***', ...idFields(input).map(([, id]) => id)]);
  const isSent = (id: string): boolean => sent.has(id) || JSON.stringify(input).includes(JSON.stringify(id));
  const ids = responses.flatMap((response) => idFields(response)).filter(([, id]) => id !== '' && !isSent(id));
  return [...new Map(ids.map((field) => [field[1], field])).values()].slice(0, maxIds);
}

function idFields(value: Json, depth = 0): (readonly [name: string, id: string])[] {
  if (value === null || typeof value !== 'object' || Array.isArray(value) || depth > 2) return [];
  return Object.entries(value).flatMap(([name, field]) =>
    /(^|[_-])(id|uuid|ID)$|[a-z](Id|ID)$/.test(name) && (typeof field === 'string' || typeof field === 'number')
      ? [[name, String(field)] as const]
      : idFields(field, depth + 1),
  );
}

function parsed(text: string): Json {
  try {
    return JSON.parse(text) as Json;
  } catch {
    return null;
  }
}

/** Leaves out the items without a key. */
export function groupBy<T, K>(items: readonly T[], keyOf: (item: T) => K): ReadonlyMap<K, readonly T[]> {
  const groups = new Map<K, T[]>();
  for (const item of items) {
    const key = keyOf(item);
    if (key !== undefined && groups.get(key)?.push(item) === undefined) groups.set(key, [item]);
  }
  return groups;
}
