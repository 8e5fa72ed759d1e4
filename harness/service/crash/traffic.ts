/** Tells the calls that a request causes from those that the services make anyway. */

import { isCommit, isWrite } from '../../core/calls/effects.ts';
import { isAmong, shapeOf } from '../../core/calls/match.ts';
import { serviceOf } from '../../core/faults/topology.ts';
import type { Call } from '../../core/model/types.ts';

/** Calls with the same signature are the same kind of call on the same link, whichever replicas they connect. */
export const signatureOf = ({ from, to, label }: Pick<Call, 'from' | 'to' | 'label'>): string =>
  JSON.stringify([serviceOf(from), serviceOf(to), label]);

/** Calls of the same kind have the same signature, and differ only in numbers and IDs. */
export const kindOf = (call: Call): string => signatureOf(call) + shapeOf(call.request);

export const linkOf = ({ from, to }: Call): string => `${serviceOf(from)} → ${serviceOf(to)}`;

interface Routine {
  /** A `poll` found nothing while the system was idle, and a `heartbeat` got a result. A `slow` call showed only later. */
  readonly kind: 'poll' | 'heartbeat' | 'slow';
  /** The shapes of its requests, or its only request. Absent if they vary too much to tell another call from them. */
  readonly shapes?: readonly string[];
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
  const all = [...ended, ...waiting, ...later];
  for (const signature of new Set(all.map(signatureOf))) {
    const among = (calls: readonly Call[]): Call[] => calls.filter((call) => signatureOf(call) === signature);
    const requests = among(all).map(({ request }) => request);
    // A job that always sends `INCRBY total 0` when it is idle does a request's work when it sends another number.
    const isConstant = requests.length > 1 && new Set(requests).size === 1;
    const shapes = [...new Set(isConstant ? requests : requests.map(shapeOf))];
    if (among(ended).length > 1 || among(waiting).length > 0) {
      const kind = among(ended).some(hasResult) ? 'heartbeat' : 'poll';
      background.set(signature, { kind, ...(2 * shapes.length <= among(all).length && { shapes }) });
    } else if (among(later).length > 0) background.set(signature, { kind: 'slow', shapes });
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
  /** For the commit of a transaction that also runs when there is no work: the call before it. */
  readonly follows?: OwnCall;
  /** The shapes of the background traffic with the same signature. */
  readonly except?: readonly string[];
  /** Only its shape tells it from a poll or a heartbeat. For a commit, that is true of its whole transaction. */
  readonly isLookalike?: boolean;
}

/** A poll takes part in a request from when it is answered. */
export const startOf = (call: OwnCall): number => (call.isPoll ? (call.answeredAt ?? call.sentAt) : call.sentAt);

/** The calls that the request with this key caused, in order. `calls` are all that were answered since it was sent. */
export function ownCalls(calls: readonly Call[], key: string, background: Background): readonly OwnCall[] {
  const own: OwnCall[] = [];
  const seen = new Set<string>();
  const uncommitted = new Map<number, OwnCall>();
  const classify = (call: Call): OwnCall | undefined => {
    const { kind, shapes } = background.get(signatureOf(call)) ?? {};
    const hasKey = call.request.includes(key);
    const returnsKey = call.reply?.includes(key) === true;
    const plain = { ...call, hasKey: call.isPush ? returnsKey : hasKey, isPoll: call.isPush === true };
    if (kind === undefined || (kind === 'slow' && (hasKey || returnsKey))) return plain;
    const follows = uncommitted.get(call.connection);
    if (isCommit(call))
      return follows && { ...plain, hasKey: false, follows, isLookalike: follows.isLookalike === true };
    if (!hasKey && !returnsKey && !(kind === 'poll' && hasResult(call))) {
      if (shapes === undefined || isAmong(call.request, shapes)) return undefined;
      if (kind === 'slow') return { ...plain, except: shapes };
      return isWrite(call) && call.answeredAt !== undefined
        ? { ...plain, except: shapes, isLookalike: true }
        : undefined;
    }
    // A poll may go on returning the same row.
    const text = JSON.stringify([signatureOf(call), call.request, call.reply]);
    if (seen.has(text)) return undefined;
    seen.add(text);
    return { ...call, hasKey: hasKey || returnsKey, isPoll: !hasKey };
  };
  for (const call of calls.toSorted((a, b) => a.sentAt - b.sentAt)) {
    const found = classify(call);
    if (isCommit(call)) uncommitted.delete(call.connection);
    else if (found !== undefined && !(found.isLookalike && uncommitted.has(call.connection)))
      uncommitted.set(call.connection, found);
    if (found !== undefined) own.push(found);
  }
  return own.sort((a, b) => startOf(a) - startOf(b));
}

/**
 * Gives each call a name that is the same in every request: its signature, and its number among the calls with that signature.
 * Lookalikes are numbered last, so that the IDs of other points do not depend on whether they are recognized.
 */
export function numbered(calls: readonly OwnCall[]): readonly NumberedCall[] {
  return calls.map((call) => {
    const signature = signatureOf(call);
    const same = calls.filter((other) => other.label === call.label && signatureOf(other) === signature);
    const number = same.toSorted((a, b) => Number(a.isLookalike ?? 0) - Number(b.isLookalike ?? 0)).indexOf(call) + 1;
    const counted = same.filter(({ hasKey, request }) => (call.hasKey ? hasKey : !isAmong(request, call.except)));
    const occurrence = call.follows === undefined ? counted.indexOf(call) + 1 : 1;
    return { ...call, name: `${signature} ${number}`, number, occurrence };
  });
}

export interface NumberedCall extends OwnCall {
  readonly name: string;
  readonly number: number;
  /** For the commit of a rare write: that write's label, which replaces the number. */
  readonly branch?: string;
  /** Its number among the calls that its trap counts. */
  readonly occurrence: number;
}
