/** Tells the calls that a request causes from those that the services make anyway. */
import { serviceOf } from '../../core/faults/topology.ts';
import type { Call } from '../../core/model/types.ts';

/** Calls with the same signature are the same kind of call on the same link, whichever replicas they connect. */
export const signatureOf = ({ from, to, label }: Pick<Call, 'from' | 'to' | 'label'>): string =>
  JSON.stringify([serviceOf(from), serviceOf(to), label]);

export const linkOf = ({ from, to }: Call): string => `${serviceOf(from)} → ${serviceOf(to)}`;

/** The periodic calls by signature. A `poll` found nothing while the system was idle, and a `heartbeat` got a result. */
export type Background = ReadonlyMap<string, 'poll' | 'heartbeat'>;

/**
 * @param ended the calls that ended while no request was sent. One that occurred only once may be part of the startup.
 * @param waiting the calls that were still open, such as blocking reads
 */
export function backgroundOf(ended: readonly Call[], waiting: readonly Call[]): Background {
  const seen = new Set<string>();
  const background = new Map(waiting.map((call) => [signatureOf(call), 'poll' as 'poll' | 'heartbeat']));
  for (const signature of ended.map(signatureOf)) {
    if (seen.has(signature)) background.set(signature, 'poll');
    seen.add(signature);
  }
  for (const call of ended) {
    if (hasResult(call) && background.has(signatureOf(call))) background.set(signatureOf(call), 'heartbeat');
  }
  return background;
}

const hasResult = ({ answeredAt, isEmpty, isError }: Call): boolean =>
  answeredAt !== undefined && isEmpty !== true && isError !== true;

export const isCommit = ({ label }: Pick<Call, 'label'>): boolean => /^(COMMIT|EXEC)\b/.test(label);

/** A call that a request caused, with what a trap can recognize it by. */
export interface OwnCall extends Call {
  /** The request contains the key. For a poll, the reply does. */
  readonly hasKey: boolean;
  /** It was sent regardless of the request, and only its reply belongs to it. */
  readonly isPoll: boolean;
  /** For the commit of a transaction that also runs when there is no work: the call before it. */
  readonly follows?: OwnCall;
}

/** A poll takes part in a request from when it is answered. */
export const startOf = (call: OwnCall): number => (call.isPoll ? (call.answeredAt ?? call.sentAt) : call.sentAt);

/** The calls that the request with this key caused, in order. `calls` are all that were answered since it was sent. */
export function ownCalls(calls: readonly Call[], key: string, background: Background): readonly OwnCall[] {
  const own: OwnCall[] = [];
  const seen = new Set<string>();
  const uncommitted = new Map<number, OwnCall>();
  const classify = (call: Call): OwnCall | undefined => {
    const kind = background.get(signatureOf(call));
    const hasKey = call.request.includes(key);
    if (kind === undefined) return { ...call, hasKey, isPoll: false };
    const follows = uncommitted.get(call.connection);
    if (isCommit(call)) return follows && { ...call, hasKey: false, isPoll: false, follows };
    const returnsKey = call.reply?.includes(key) === true;
    if (!hasKey && !returnsKey && !(kind === 'poll' && hasResult(call))) return undefined;
    // A poll may go on returning the same row.
    const text = JSON.stringify([signatureOf(call), call.request, call.reply]);
    if (seen.has(text)) return undefined;
    seen.add(text);
    return { ...call, hasKey: hasKey || returnsKey, isPoll: !hasKey };
  };
  for (const call of calls.toSorted((a, b) => a.sentAt - b.sentAt)) {
    const found = classify(call);
    if (isCommit(call)) uncommitted.delete(call.connection);
    else if (found !== undefined) uncommitted.set(call.connection, found);
    if (found !== undefined) own.push(found);
  }
  return own.sort((a, b) => startOf(a) - startOf(b));
}

/** Gives each call a name that is the same in every request: its signature, and its number among the calls with that signature. */
export function numbered(calls: readonly OwnCall[]): readonly NumberedCall[] {
  const counts = new Map<string, number>();
  const next = (group: string): number => counts.set(group, (counts.get(group) ?? 0) + 1).get(group) as number;
  return calls.map((call) => {
    const signature = signatureOf(call);
    const number = next(signature);
    const occurrence = call.hasKey ? next(`${signature} with the key`) : number;
    return { ...call, name: `${signature} ${number}`, number, occurrence: call.follows === undefined ? occurrence : 1 };
  });
}

export interface NumberedCall extends OwnCall {
  readonly name: string;
  readonly number: number;
  /** Its number among the calls that its trap counts. */
  readonly occurrence: number;
}
