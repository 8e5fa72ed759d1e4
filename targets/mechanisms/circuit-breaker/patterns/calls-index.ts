/**
 * Extracts calls and circuit transitions from a history, for the circuit breaker's checkers and signals.
 *
 * Outcomes come from the clients rather than from the breaker's counters, so that a breaker that miscounts is detected.
 */

import type { History, Json, Nanos, NodeId, Operation } from '#harness/core/model/types';
import { memoized } from '#harness/core/util/memoized';
import { timeoutError } from '../../parts/clients.ts';
import { field, numberField } from '../../parts/fields.ts';
import { type Settings, settingsOf } from '../settings.ts';

export interface Call {
  readonly index: number;
  readonly caller: NodeId;
  readonly instance: NodeId;
  readonly calledAt: Nanos;
  readonly returnedAt: Nanos;
  /** `bad` is the caller's own error. */
  readonly outcome: 'ok' | 'error' | 'timeout' | 'bad' | 'rejected';
  /** The state that admitted or rejected the call. Unknown for a timeout. */
  readonly state?: string;
  /** -1 if the call was not admitted. */
  readonly period?: number;
  /** As measured by the caller, but capped at the client's latency so that a wrong measurement is detected. */
  readonly tookMs: number;
}

/** All calls whose outcome is known, by time of return. */
export const callsOf = memoized((history: History): readonly Call[] => {
  const calls: Call[] = [];
  for (const operation of history.operations) {
    const call = operation.action === 'call' ? callOf(operation) : undefined;
    if (call !== undefined) calls.push(call);
  }
  return calls.sort((a, b) => a.returnedAt - b.returnedAt);
});

/** The calls from one caller to one instance. */
export function callsBetween(history: History, caller: NodeId, instance: NodeId): readonly Call[] {
  return byLink(history).get(`${caller} ${instance}`) ?? [];
}

/** Calls whose outcome never reached the client, although the breaker may have seen it. */
export const lostCalls = memoized(
  (history: History): readonly Pick<Call, 'caller' | 'instance' | 'calledAt' | 'returnedAt'>[] =>
    history.operations
      .filter(
        ({ action, completion }) =>
          action === 'call' && completion.type === 'info' && completion.error !== timeoutError,
      )
      .map(({ node, input, calledAt, returnedAt = history.endedAt }) => {
        return { caller: node, instance: String(field(input, 'to')), calledAt, returnedAt };
      }),
);

const byLink = memoized((history: History) => {
  const links = new Map<string, Call[]>();
  for (const call of callsOf(history)) {
    const link = `${call.caller} ${call.instance}`;
    const calls = links.get(link);
    if (calls) calls.push(call);
    else links.set(link, [call]);
  }
  return links;
});

function callOf({ index, node, input, calledAt, returnedAt, completion }: Operation): Call | undefined {
  if (returnedAt === undefined) return undefined;
  const instance = String(field(input, 'to'));
  const base = { index, caller: node, instance, calledAt, returnedAt };
  const clientMs = (returnedAt - calledAt) / 1e6;
  if (completion.type === 'info') {
    return completion.error === timeoutError ? { ...base, outcome: 'timeout', tookMs: clientMs } : undefined;
  }
  const output = completion.output ?? null;
  const outcome = outcomeOf(field(output, 'outcome'));
  if (outcome === undefined) return undefined;
  const state = String(field(output, 'state'));
  const period = numberField(output, 'period', -1);
  // Allows for drift between the two clocks.
  const tookMs = Math.min(numberField(output, 'tookMs', clientMs), clientMs * 1.001);
  return { index, caller: node, instance, calledAt, returnedAt, outcome, state, period, tookMs };
}

const outcomeOf = (value: Json): Call['outcome'] | undefined =>
  value === 'ok' || value === 'error' || value === 'bad' || value === 'rejected' ? value : undefined;

/** Whether the call says anything about the dependency's health. */
export const isCounted = ({ outcome }: Call): boolean => outcome !== 'rejected' && outcome !== 'bad';

export const isFailedOrSlow = (call: Call, settings: Settings): boolean =>
  call.outcome === 'error' || call.outcome === 'timeout' || call.tookMs >= settings.slowCallMs;

/** The settings to check against: the reference with the scenario's overrides, but without the flaw's switches. */
export const expectedSettings = (history: History): Settings =>
  settingsOf(history.header.facts ?? history.header.variant);

export interface Transition {
  readonly at: Nanos;
  readonly caller: NodeId;
  /** The instance, or `*` for a shared circuit. */
  readonly circuit: string;
  readonly from: string;
  readonly to: string;
}

export const transitionsOf = memoized((history: History): readonly Transition[] => {
  const transitions: Transition[] = [];
  for (const { at, node, kind, name, data = null } of history.events) {
    if (kind !== 'note' || name !== 'breaker') continue;
    const [circuit, from, to] = [field(data, 'instance'), field(data, 'from'), field(data, 'to')].map(String);
    transitions.push({ at, caller: node, circuit: circuit as string, from: from as string, to: to as string });
  }
  return transitions;
});

/** An interval in which a caller's circuit for one instance was not closed. */
export interface OpenInterval {
  readonly caller: NodeId;
  readonly instance: NodeId;
  readonly from: Nanos;
  readonly until: Nanos;
  /** False if the run or the caller's process ended first. */
  readonly closed: boolean;
}

/** The intervals from each opening to the next closing, per instance. */
export function openIntervalsOf(history: History, instances: readonly NodeId[]): readonly OpenInterval[] {
  const open = new Map<string, { caller: NodeId; circuit: string; from: Nanos }>();
  const intervals: OpenInterval[] = [];
  const end = (id: string, until: Nanos, closed: boolean): void => {
    const interval = open.get(id);
    if (interval === undefined) return;
    open.delete(id);
    const { caller, circuit, from } = interval;
    for (const instance of circuit === '*' ? instances : [circuit])
      intervals.push({ caller, instance, from, until, closed });
  };
  const timeline = [
    ...transitionsOf(history).map((transition) => ({ at: transition.at, move: transition, dead: undefined })),
    ...history.events
      .filter(({ kind }) => kind === 'killed' || kind === 'crashed' || kind === 'power-cut' || kind === 'stopped')
      .map(({ at, node }) => ({ at, move: undefined, dead: node })),
  ].sort((a, b) => a.at - b.at);
  for (const { at, move: transition, dead } of timeline) {
    if (dead !== undefined) {
      for (const [id, { caller }] of open) if (caller === dead) end(id, at, false);
    } else if (transition !== undefined) {
      const id = `${transition.caller} ${transition.circuit}`;
      if (transition.to === 'Closed') end(id, at, true);
      else if (!open.has(id)) open.set(id, { caller: transition.caller, circuit: transition.circuit, from: at });
    }
  }
  for (const id of [...open.keys()]) end(id, history.endedAt, false);
  return intervals;
}

export const instancesOf = (calls: readonly Call[]): readonly NodeId[] =>
  [...new Set(calls.map(({ instance }) => instance))].sort();
