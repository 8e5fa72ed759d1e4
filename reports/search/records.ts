/** What the page of a failure can show at any moment: states, logs and operations. Those nearest to the lead-up are kept. */

import { truncate } from '../../harness/core/measure/format.ts';
import type { Interval } from '../../harness/core/measure/phases.ts';
import type { Call, History, Json, Nanos, NodeEvent, NodeId, Operation } from '../../harness/core/model/types.ts';
import { recordOverhead, withinBudget } from '../../harness/core/trace/budget.ts';
import { transactionText } from '../gist.ts';
import { durationText, requestText, resultText, visible } from '../text.ts';
import type { Row, ToldRun } from './trace.ts';

export interface Records {
  readonly nodes: readonly NodeRecords[];
  /** The operations of all clients, and the calls between the containers. */
  readonly traffic: readonly Log[];
}

export interface NodeRecords extends Log {
  readonly states: readonly State[];
}

export interface Log {
  readonly name: string;
  /** In order of time. */
  readonly lines: readonly Line[];
  readonly file?: string | undefined;
}

export interface Line {
  readonly at: Nanos;
  readonly text: string;
  /** Pitchpole says this, and not the node. */
  readonly isRemark?: true;
}

/** From the first to the last sample in a row that had these fields. */
export interface State extends Interval {
  readonly fields: readonly Field[];
}

type Field = readonly [name: string, value: string];

/** The parts of the limit. The logs and the states of all nodes share theirs. */
const shares = { logs: 0.55, states: 0.25, operations: 0.1, calls: 0.1 };
const maxFields = 60;
/** The page puts the run's time before each line. A node's own adds something only if its clock was changed. */
const timestamp = /^\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d:\d\d([.,]\d+)?(Z| UTC)?\s+/;

export function recordsOf({ history, stored, files, limit }: ToldRun, rows: readonly Row[]): Records {
  const { header, events, operations, calls = [] } = history;
  const logs = stored?.trace.logs ?? [];
  // A long lead-up has many steps, and must not crowd out its evidence.
  const rankOf = (at: Nanos): number =>
    rows.reduce((least, row) => Math.min(least, Math.abs(row.at - at) * (row.kind === 'step' ? 4 : 1)), Infinity);
  const budget = { kind: 'log line', rankOf: ({ at }: Line) => rankOf(at), timeOf: ({ at }: Line) => at } as const;
  const logOf = (name: string, all: readonly Line[], share: number): Log => {
    const sizeOf = ({ text }: Line): number => text.length + recordOverhead;
    const sorted = all.toSorted((a, b) => a.at - b.at);
    const { kept } = withinBudget(sorted, { ...budget, sizeOf, limit: limit * share });
    return { name, lines: withGaps(sorted, new Set(kept)) };
  };
  const hasOwnClocks = history.faults.some(({ nemesis }) => nemesis === 'clock');
  // A broker or a database is no node, but has a log.
  const names = [...new Set([...header.nodes, ...logs.map(({ node }) => node)])];
  const nodes = names.map((node): NodeRecords => {
    const printed = logs.filter((line) => line.node === node);
    const lines = [
      ...events.filter((event) => event.node === node && event.kind !== 'note').map(eventLine),
      ...printed.map(({ at, text }) => ({ at, text: visible(hasOwnClocks ? text : text.replace(timestamp, '')) })),
    ];
    const { kept: states } = withinBudget(statesOf(history, node), {
      kind: 'log line',
      limit: (limit * shares.states) / header.nodes.length,
      sizeOf: ({ fields }) => fields.flat().join().length + recordOverhead,
      timeOf: ({ from }) => from,
      rankOf: ({ from, to }) =>
        rows.some(({ at }) => from <= at && at <= to) ? 0 : Math.min(rankOf(from), rankOf(to)),
    });
    return { ...logOf(node, lines, shares.logs / names.length), states, file: files?.[node] };
  });
  const traffic = [
    logOf('Operations of all clients', operations.map(operationLine), shares.operations),
    logOf('Calls between the containers', calls.map(callLine), shares.calls),
  ];
  return { nodes, traffic: traffic.filter(({ lines }) => lines.length > 0) };
}

/** Puts a remark in place of each series of lines that were left out, so that a gap does not look like silence. */
function withGaps(all: readonly Line[], kept: ReadonlySet<Line>): Line[] {
  let leftOut = 0;
  return all.flatMap((line, position): Line[] => {
    if (kept.has(line)) return [line];
    const next = all[position + 1];
    leftOut++;
    if (next !== undefined && !kept.has(next)) return [];
    const gap: Line = { at: line.at, text: `${leftOut} more up to here, which are not on this page`, isRemark: true };
    leftOut = 0;
    return [gap];
  });
}

const eventLine = ({ at, kind, name }: NodeEvent): Line => ({
  at,
  text: visible([kind.replace('-', ' '), name ?? []].flat().join(': ')),
  isRemark: true,
});

function operationLine(operation: Operation): Line {
  const { index, node, calledAt, returnedAt } = operation;
  const request = transactionText(operation) ?? `${requestText(operation)} ${resultText(operation, 80)}`;
  const took = returnedAt === undefined ? 'open' : durationText(returnedAt - calledAt);
  return { at: calledAt, text: visible(`#${index} at ${node}: ${request} (${took})`) };
}

const callLine = ({ sentAt, from, to, request, reply = 'no reply' }: Call): Line => ({
  at: sentAt,
  text: visible(`${from} → ${to}: ${truncate(request, 200)} → ${truncate(reply, 100)}`),
});

function statesOf({ observations }: History, node: NodeId): State[] {
  const states: State[] = [];
  for (const { at, state } of observations.filter((one) => one.node === node)) {
    const fields = fieldsOf(state, []).slice(0, maxFields);
    const last = states.at(-1);
    if (last?.fields.join() === fields.join()) states[states.length - 1] = { ...last, to: at };
    else states.push({ from: at, to: at, fields });
  }
  return states;
}

/** Nested fields get names with dots, so that the nodes can be compared field by field. */
function fieldsOf(value: Json, path: readonly string[]): Field[] {
  if (value !== null && typeof value === 'object' && !Array.isArray(value))
    return Object.entries(value).flatMap(([name, inner]) => fieldsOf(inner, [...path, name]));
  const text = typeof value === 'string' && value !== '' ? value : JSON.stringify(value);
  return [[visible(path.join('.') || 'state'), visible(truncate(text, 300))]];
}
