/** The steps that led to a violation in a run with stored rounds. The terminal and the report both tell them. */

import { formatDuration, truncate } from '../measure/format.ts';
import { isOk } from '../measure/outcomes.ts';
import { injectedFaults } from '../measure/phases.ts';
import { hookFault } from '../model/steps.ts';
import type { History, Nanos, Operation } from '../model/types.ts';
import type { Anomaly } from '../model/verdict.ts';
import { releasesAt } from './lasting.ts';
import type { Round } from './round.ts';
import { type ToldStep, toldSteps } from './told-steps.ts';

export interface PlayedRound {
  readonly number: number;
  readonly from: Nanos;
  readonly round: Round;
}

export interface LeadUp {
  /** When the violation showed. */
  readonly at: Nanos;
  /** From the round with the first operation of the evidence to that of the violation. */
  readonly rounds: readonly ToldRound[];
  /** Sentences about all of it, such as that it needs no fault. */
  readonly remarks: readonly string[];
  /** What the reads after the violation have shown. Usually empty. */
  readonly aftermath: readonly string[];
}

export interface ToldRound {
  readonly number: number;
  readonly from: Nanos;
  /** "Round 2 (mixed faults), with no load" */
  readonly title: string;
  readonly steps: readonly ToldStep[];
}

/** A run with no more rounds than this is told whole. */
const fewRounds = 3;

export function leadUpOf(history: History, played: readonly PlayedRound[], anomaly: Anomaly): LeadUp {
  const at = seenAt(history, anomaly);
  const begun = played.filter(({ from }) => from <= at);
  const isToldWhole = begun.length <= fewRounds || history.header.changed?.isShrunk === true;
  const evidenceFrom = startOfEvidence(history, anomaly);
  const first = isToldWhole ? 0 : begun.findLastIndex(({ from }) => from <= evidenceFrom);
  const told = begun.slice(Math.max(0, first));
  const steps = toldSteps(history).filter((step) => step.at <= at);
  const hadFault = injectedFaults(history).some(({ nemesis, from }) => nemesis !== hookFault && from <= at);
  return {
    at,
    rounds: told.map((one, index) => {
      const end = told[index + 1]?.from ?? Number.POSITIVE_INFINITY;
      const own = steps.filter((step) => one.from <= step.at && step.at < end);
      return { number: one.number, from: one.from, title: titleOf(one), steps: own };
    }),
    remarks: hadFault ? releasesAt(history, at) : ['The failure needs no fault: none was injected before it.'],
    aftermath: laterReads(history, anomaly),
  };
}

/** Finds when the violation showed. For a lost write, that is the read which missed it, and for an outage its last request. */
export function seenAt({ operations, endedAt }: History, anomaly: Anomaly): Nanos {
  const { at = endedAt, counterexample } = anomaly;
  if (counterexample !== undefined) return at;
  const proof = anomaly.operations.flatMap((index) => operations[index] ?? []);
  const times = proof.map((one) => (isOk(one) ? (one.returnedAt ?? one.calledAt) : one.calledAt));
  return times.reduce((latest, time) => Math.max(latest, time), at);
}

/** Finds when the first operation of the evidence was called. */
export function startOfEvidence({ operations, endedAt }: History, anomaly: Anomaly): Nanos {
  const times = anomaly.operations.flatMap((index) => operations[index]?.calledAt ?? []);
  return times.reduce((earliest, time) => Math.min(earliest, time), anomaly.since ?? anomaly.at ?? endedAt);
}

/** Finds a time in the round that most likely caused the violation. If a queue is read only at the end, that is the time of the lost write. */
export function suspectTimeOf(history: History, anomaly: Anomaly): Nanos {
  const { operations } = history;
  const last = operations[anomaly.operations.at(-1) ?? -1];
  const isReadOnlyAtEnd =
    anomaly.name === 'lost-write' &&
    last?.phase === 'final' &&
    operations.find(({ action }) => action === last.action)?.phase === 'final';
  return isReadOnlyAtEnd && anomaly.at !== undefined ? anomaly.at : seenAt(history, anomaly);
}

function titleOf({ number, round: { kind, rate } }: PlayedRound): string {
  const load = rate > 0 ? `up to ${Number(rate.toPrecision(2))} operations per second` : 'no load';
  return `Round ${number} (${kind}), with ${load} in the background`;
}

/** Says what the reads after a stale one returned, which tells a late value from a lost one. */
function laterReads({ operations }: History, { name, at, operations: proof }: Anomaly): string[] {
  const stale = proof.map((index) => operations[index]).find((one) => one?.returnedAt === at);
  if (name !== 'stale-read' || stale === undefined || at === undefined) return [];
  const outputOf = ({ completion }: Operation): string => JSON.stringify(completion.output ?? null);
  const later = operations.filter((one) => one.key === stale.key && one.calledAt >= at && isOk(one));
  const overwrite = later.findIndex(({ action }) => action !== stale.action);
  const reads = overwrite < 0 ? later : later.slice(0, overwrite);
  if (reads.length === 0) return [];
  const other = reads.find((read) => outputOf(read) !== outputOf(stale));
  if (other !== undefined) {
    const when = other.calledAt - at < 1e6 ? 'Right afterwards' : `After ${formatDuration(other.calledAt - at)}`;
    return [`${when}, a read at ${other.node} returned ${truncate(outputOf(other), 40)}.`];
  }
  return [
    `Every later read${overwrite < 0 ? '' : ' before the next write'} returned the same, so the write may be lost.`,
  ];
}
