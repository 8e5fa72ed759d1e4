/** Reads from a history the requests that its stubs received. */
import { type RetryAfter, type StubFailure, stubNotes } from '../model/stack/stub.ts';
import type { History, Nanos, NodeId } from '../model/types.ts';

/** A body is recorded up to this many characters. */
export const longestStubText = 8000;

/** The same in the run of a contract, which looks for each item of a batch. */
export const longestContractText = 128_000;

export type StubArrival = {
  readonly id: string;
  readonly from: NodeId;
  readonly host: string;
  readonly route: string;
  readonly method: string;
  /** With the query. */
  readonly path: string;
  /** The start of the body. Secrets are masked. */
  readonly text: string;
  /** Equal for requests with the same idempotency key. Absent if there is none. */
  readonly key?: number;
  /** The names of its headers, separated by spaces. This and the next two fields are absent in runs of 0.9.0. */
  readonly headers?: string;
  /** What a fault does to it. */
  readonly failure?: StubFailure | 'none';
  /** Absent unless the fault has set it. */
  readonly retryAfter?: RetryAfter;
};

/** The status of the answer, or who closed the connection without one. */
export type StubOutcome = number | 'closed' | 'abandoned';

export interface StubExchange extends StubArrival {
  readonly startedAt: Nanos;
  /** Both are absent while it is open. */
  readonly endedAt?: Nanos;
  readonly outcome?: StubOutcome;
}

/** In order of arrival. Empty unless the run has faults on stubs, or comes from a contract. */
export function stubExchangesOf({ events }: Pick<History, 'events'>): readonly StubExchange[] {
  const exchanges = new Map<string, StubExchange>();
  for (const { at, name, data } of events) {
    if (name !== stubNotes.start && name !== stubNotes.end) continue;
    const note = data as StubArrival;
    const known = exchanges.get(note.id);
    if (known !== undefined) exchanges.set(note.id, { ...known, ...note, endedAt: at });
    else if (name === stubNotes.start) exchanges.set(note.id, { ...note, startedAt: at });
  }
  return [...exchanges.values()];
}

export const wasServed = ({ outcome }: StubExchange): boolean => typeof outcome === 'number' && outcome < 400;
