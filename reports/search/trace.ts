/** A failure as the browser gets it: the rows of its lead-up, the lanes of its timeline, and the records of its nodes. */

import { playedRoundsOf } from '../../harness/core/measure/episodes.ts';
import { truncate } from '../../harness/core/measure/format.ts';
import { type Interval, injectedFaults } from '../../harness/core/measure/phases.ts';
import type { History, Nanos, NodeId, Operation } from '../../harness/core/model/types.ts';
import type { Anomaly } from '../../harness/core/model/verdict.ts';
import { lastingEffects } from '../../harness/core/search/lasting.ts';
import { type LeadUp, leadUpOf, startOfEvidence } from '../../harness/core/search/lead-up.ts';
import { isOutage } from '../../harness/core/test/anomalies.ts';
import type { NodeStacks } from '../../harness/core/trace/stacks.ts';
import type { TracedRequest } from '../../harness/core/trace/trace.ts';
import { durationText, sentence, visible } from '../text.ts';
import { noTrace, type Stored } from '../trace/stored.ts';
import { type Entry, entriesOf } from '../waterfall/entries.ts';
import { type Lane, lanesOf, operationId } from './lanes.ts';
import { type Records, recordsOf } from './records.ts';

export interface CaseTrace extends Interval, Records {
  /** In order of time. The last is the end. */
  readonly rows: readonly Row[];
  readonly remarks: readonly string[];
  readonly lanes: readonly Lane[];
  /** Each with the evidence of its effect. */
  readonly faults: readonly (Interval & { readonly nemesis: string; readonly effect: string })[];
  readonly stacks: readonly NodeStacks[];
  /** The command that looks into the nodes, without its `--at`. */
  readonly inspect: string | undefined;
}

export interface Row {
  /** `step7`, `op12`, `round2` or `end`. */
  readonly id: string;
  readonly kind: 'round' | 'step' | 'operation' | 'end';
  readonly at: Nanos;
  /** What stands for it on the timeline. */
  readonly mark: string;
  readonly text: string;
  readonly isWrong?: boolean;
  /** Shown only while it is chosen. */
  readonly details?: string;
}

export interface ToldRun {
  readonly history: History;
  /** Undefined for a run without a verdict, whose lead-up ends with the run. */
  readonly anomaly: Anomaly | undefined;
  readonly stored: Stored | undefined;
  /** The log file of each node. */
  readonly files: Readonly<Record<NodeId, string>> | undefined;
  readonly inspect: string | undefined;
  /** The characters of all records together. */
  readonly limit: number;
}

/** Of a longer proof, such as the failed requests of an outage, this many operations are told at each end. */
const operationsAtEachEnd = 4;
const maxRequests = 5;
const maxDetail = 1000;
/** The timeline goes on for this share of its length, so that a role that began just before the end has room for its label. */
const afterEnd = 0.08;

export function caseTrace(run: ToldRun): CaseTrace {
  const { history, inspect } = run;
  const { requests, omissions } = run.stored?.trace ?? noTrace;
  const anomaly = run.anomaly ?? { name: '', because: '', operations: [] };
  const leadUp = leadUpOf(history, playedRoundsOf(history) ?? [], anomaly);
  const proof = entriesOf(history, anomaly).filter(({ kind, from }) => kind === 'operation' && from <= leadUp.at);
  const evidence = endsOf(proof.map((entry) => ({ ...entry, isWrong: showsIn(entry, anomaly, leadUp.at) })));
  const since = startOfEvidence(history, anomaly);
  const from = Math.min(leadUp.rounds[0]?.from ?? 0, evidence[0]?.from ?? since, since);
  const to = Math.max(leadUp.at, Math.min(history.endedAt, leadUp.at + Math.round(afterEnd * (leadUp.at - from))));
  const outage = isOutage(anomaly.name) ? { from: since, to: leadUp.at, label: anomaly.name } : undefined;
  const rows = [...rowsOf(leadUp), ...evidence.map((entry) => operationRow(entry, requests))].sort(
    (a, b) => a.at - b.at,
  );
  rows.push(endRow(leadUp, run.anomaly !== undefined));
  const leftOut = proof.length - evidence.length;
  return {
    from,
    to,
    rows,
    remarks: [
      ...lastingEffects(history, leadUp.at, (time) => time >= (leadUp.rounds[0]?.from ?? 0)).map(visible),
      ...(run.anomaly === undefined ? [] : leadUp.remarks.map(visible)),
      ...(leftOut > 0 ? [`The evidence has ${leftOut} more operations between these.`] : []),
      ...(omissions.some(({ kind }) => kind === 'log line')
        ? ['The logs were too large, and the run has not kept all of their lines.']
        : []),
      ...(run.stored?.problem === undefined ? [] : [sentence(run.stored.problem)]),
    ],
    lanes: lanesOf(history, { from, to, end: leadUp.at, evidence, outage }),
    faults: effectsOf(history).filter((fault) => fault.from <= to && fault.to >= from),
    stacks: anomaly.stacks ?? [],
    inspect,
    ...recordsOf(run, rows),
  };
}

const effectsOf = (history: History): CaseTrace['faults'] =>
  injectedFaults(history).map(({ nemesis, from, until = history.endedAt, struck, what }) => {
    const effect = visible(truncate(struck.map(({ how }) => how).join('; ') || what, 300));
    return { nemesis, from, to: until, effect };
  });

/** Whether the violation showed in this operation. No one request of an outage is wrong. */
function showsIn({ operation, to, isWrong = false }: Entry, anomaly: Anomaly, at: Nanos): boolean {
  if (anomaly.counterexample !== undefined) return isWrong;
  return !isOutage(anomaly.name) && to >= at && anomaly.operations.includes(operation?.index ?? -1);
}

function endsOf(proof: readonly Entry[]): Entry[] {
  const wrong = proof.find(({ isWrong }) => isWrong);
  const isAtEnd = (position: number): boolean => Math.min(position, proof.length - 1 - position) < operationsAtEachEnd;
  return proof.filter((entry, position) => entry === wrong || isAtEnd(position));
}

const rowsOf = ({ rounds }: LeadUp): Row[] =>
  rounds.flatMap(({ number, from, title, steps }): Row[] => [
    { id: `round${number}`, kind: 'round', at: from, mark: '', text: visible(title) },
    ...steps.map(
      ({ number, at, text }): Row => ({
        id: `step${number}`,
        kind: 'step',
        at,
        mark: `${number}`,
        text: visible(text),
      }),
    ),
  ]);

const operationRow = (entry: Entry, requests: readonly TracedRequest[]): Row => ({
  id: operationId(entry),
  kind: 'operation',
  at: entry.from,
  mark: `#${entry.operation?.index}`,
  text: visible(`${entry.text} at ${entry.node} → ${entry.result?.replace(/^→ /, '')}`),
  isWrong: entry.isWrong === true,
  ...(entry.operation && { details: detailsOf(entry.operation, requests) }),
});

function detailsOf(operation: Operation, requests: readonly TracedRequest[]): string {
  const { index, process, calledAt, returnedAt, input, completion } = operation;
  const end = returnedAt === undefined ? 'got no answer' : `waited ${durationText(returnedAt - calledAt)}`;
  const lines = [
    `client ${process} ${end}: ${JSON.stringify({ input, ...completion })}`,
    ...requests
      .filter((request) => request.operation === index)
      .slice(-maxRequests)
      .map(requestLine),
  ];
  return visible(lines.map((line) => truncate(line, maxDetail)).join('\n'));
}

const requestLine = ({ to, method, path, body, status, error, responseBody }: TracedRequest): string =>
  [`${to}:`, method, path, body?.text, '→', status ?? error ?? 'no response', responseBody?.text.trim()]
    .filter(Boolean)
    .join(' ');

const endRow = ({ at, aftermath }: LeadUp, isWrong: boolean): Row => ({
  id: 'end',
  kind: 'end',
  at,
  mark: isWrong ? '✕' : '?',
  text: visible([isWrong ? 'The violation shows.' : 'The run ends without a verdict.', ...aftermath].join(' ')),
  isWrong,
});
