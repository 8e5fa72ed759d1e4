/** Tells the calls that a request causes from those that the services make anyway. */

import { isWrite } from '#harness/core/calls/effects';
import { isAmong, shapeOf } from '#harness/core/calls/match';
import {
  endsTransaction,
  isBoundary,
  isControl,
  stemOf,
  type Transaction,
  transactionsOf,
  withTheirTransactions,
} from '#harness/core/calls/transactions';
import { serviceOf } from '#harness/core/faults/topology';
import type { Call } from '#harness/core/model/types';
import { groupsOf } from '#harness/core/util/groups';
import { memoized } from '#harness/core/util/memoized';

/** Calls with the same signature are the same kind of call on the same link, whichever replicas they connect. */
export const signatureOf = memoized(({ from, to, label }: Pick<Call, 'from' | 'to' | 'label'>): string =>
  JSON.stringify([serviceOf(from), serviceOf(to), label]),
);

/** For SQL, the signature with the start of the statement. */
export const statementOf = memoized((call: Call): string => signatureOf(call) + stemOf(call));

/** Calls of the same kind have the same signature, and differ only in numbers and IDs. */
export const kindOf = memoized((call: Call): string => signatureOf(call) + shapeOf(call.request));

export const linkOf = memoized(({ from, to }: Call): string => `${serviceOf(from)} → ${serviceOf(to)}`);

interface Routine {
  /** A `poll` found nothing while the system was idle, and a `heartbeat` got a result. A `slow` call showed only later. */
  readonly kind: 'poll' | 'heartbeat' | 'slow';
  /** The shapes of its requests, or its only request. Absent if they vary too much to tell another call from them. */
  readonly shapes?: readonly string[];
  /** How its statements start. */
  readonly stems: ReadonlySet<string>;
}

/** The periodic calls by signature. */
export type Background = ReadonlyMap<string, Routine>;

/**
 * @param ended the calls that ended while no request was sent. One that occurred only once may be part of the startup.
 * @param waiting the calls that were still open, such as blocking reads
 * @param later the calls of a longer idle time, well after the startup
 */
export function backgroundOf(
  ended: readonly Call[],
  waiting: readonly Call[],
  later: readonly Call[] = [],
): Background {
  const background = new Map<string, Routine>();
  for (const all of groupsOf([...ended, ...waiting, ...later], signatureOf)) {
    const signature = signatureOf(all[0]);
    const among = (calls: readonly Call[]): Call[] => calls.filter((call) => signatureOf(call) === signature);
    const requests = all.map(({ request }) => request);
    // A job that always sends `INCRBY total 0` when it is idle does a request's work when it sends another number.
    const isConstant = requests.length > 1 && new Set(requests).size === 1;
    const shapes = [...new Set(isConstant ? requests : requests.map(shapeOf))];
    const stems = new Set(all.map(stemOf));
    if (among(ended).length > 1 || among(waiting).length > 0) {
      const kind = among(ended).some(hasResult) ? 'heartbeat' : 'poll';
      background.set(signature, { kind, stems, ...(2 * shapes.length <= all.length && { shapes }) });
    } else if (among(later).length > 0) background.set(signature, { kind: 'slow', stems, shapes });
  }
  return background;
}

const hasResult = ({ answeredAt, isEmpty, isError }: Call): boolean =>
  answeredAt !== undefined && isEmpty !== true && isError !== true;

/** A call that a request caused, with what a trap can recognize it by. */
export interface OwnCall extends Call {
  /** The request contains the key. For a poll, the reply does. */
  readonly hasKey: boolean;
  /** It was sent regardless of the request, and only its reply belongs to it. */
  readonly isPoll: boolean;
  /** With the calls that the request did not cause, such as the `BEGIN` before a poll. */
  readonly transaction?: Transaction | undefined;
  /** The shapes of the background traffic with the same signature. */
  readonly except?: readonly string[] | undefined;
  /** The start of its statement, if the background traffic has other statements with the same signature. */
  readonly stem?: string;
  /** Only its text or its transaction tells it from a poll or a heartbeat. For a commit, that is true of all its statements. */
  readonly isLookalike?: boolean;
}

/** A poll takes part in a request from when it is answered. */
export const startOf = (call: OwnCall): number => (call.isPoll ? (call.answeredAt ?? call.sentAt) : call.sentAt);

export const inSendingOrder = (calls: readonly Call[]): readonly Call[] =>
  calls.toSorted((a, b) => a.sentAt - b.sentAt);

/** The calls that the request with this key caused, in order. `calls` are all that were answered since it was sent. */
export function ownCalls(calls: readonly Call[], key: string, background: Background): readonly OwnCall[] {
  const sorted = inSendingOrder(calls);
  const transactions = transactionsOf(sorted);
  const own = new Map<number, OwnCall>();
  const seen = new Set<string>();
  const classify = (call: Call): OwnCall | undefined => {
    const routine = background.get(signatureOf(call));
    const hasKey = call.request.includes(key);
    const returnsKey = call.reply?.includes(key) === true;
    const transaction = transactions.get(call.id);
    const plain = { ...call, transaction, hasKey: call.isPush ? returnsKey : hasKey, isPoll: call.isPush === true };
    const earlier = (): OwnCall[] => transaction?.calls.flatMap(({ id }) => own.get(id) ?? []) ?? [];
    if (isBoundary(call) && endsTransaction(call) && earlier().length > 0)
      return { ...plain, isLookalike: routine !== undefined && earlier().every(({ isLookalike }) => isLookalike) };
    if (routine === undefined || (routine.kind === 'slow' && (hasKey || returnsKey))) return plain;
    const { kind, shapes, stems } = routine;
    const isWork = hasKey || returnsKey || (kind === 'poll' && hasResult(call) && !isControl(call));
    if (!stems.has(stemOf(call)))
      return { ...plain, except: shapes, stem: stemOf(call), isLookalike: !isWork && kind !== 'slow' };
    if (!isWork) {
      const differs = shapes !== undefined && !isAmong(call.request, shapes);
      if (differs && kind === 'slow') return { ...plain, except: shapes };
      if (!isWrite(call) || call.answeredAt === undefined) return undefined;
      if (differs) return { ...plain, except: shapes, isLookalike: true };
      return earlier().some((other) => other.hasKey) ? { ...plain, isLookalike: true } : undefined;
    }
    // A poll may go on returning the same row.
    const text = JSON.stringify([signatureOf(call), call.request, call.reply]);
    if (seen.has(text)) return undefined;
    seen.add(text);
    return { ...plain, hasKey: hasKey || returnsKey, isPoll: !hasKey };
  };
  for (const call of sorted) {
    const found = classify(call);
    if (found !== undefined) own.set(call.id, found);
  }
  const isOwn = ({ id }: Call): boolean => own.has(id);
  return withTheirTransactions(sorted, isOwn)
    .flatMap(({ id }) => own.get(id) ?? [])
    .sort((a, b) => startOf(a) - startOf(b));
}

export interface NumberedCall extends OwnCall {
  /** The same in every request. */
  readonly name: string;
  /** Its number among the calls with its signature. */
  readonly number: number;
}

/** Lookalikes are numbered last, so that the IDs of other points do not depend on whether they are recognized. */
export function numbered(calls: readonly OwnCall[]): readonly NumberedCall[] {
  const ordered = calls.toSorted((a, b) => Number(a.isLookalike ?? 0) - Number(b.isLookalike ?? 0));
  const numbersBy = (keyOf: (call: Call) => string) =>
    new Map(groupsOf(ordered, keyOf).flatMap((same) => same.map((call, index) => [call, index + 1])));
  const [numbers, places] = [numbersBy(signatureOf), numbersBy(familyOf)];
  return calls.map((call) => ({
    ...call,
    name: `${familyOf(call)} ${places.get(call)}`,
    number: numbers.get(call) ?? 1,
  }));
}

/** A label such as `CREATE` names no table, so by its signature each migration would be the same call again. */
export const familyOf = (call: Call): string => (call.label.includes(' ') ? signatureOf(call) : statementOf(call));

/** `orders` for `INSERT orders`. */
export const tableOf = ({ label }: Call): string | undefined => label.split(' ')[1];

/** A label starts with the verb of its statement, as in `INSERT orders`. */
export const isInsert = ({ label }: Pick<Call, 'label'>): boolean => /^insert /i.test(label);
