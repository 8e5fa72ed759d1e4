/** Counts a run's outcomes by node, by action and by fault. It needs the whole history, of which a page has only a part. */

import { sumBy } from 'es-toolkit';
import { truncate } from '../harness/core/measure/format.ts';
import { latencyOf, percentileOfSorted } from '../harness/core/measure/latency.ts';
import { succeeded } from '../harness/core/measure/outcomes.ts';
import { type Recovery, recoveriesOf } from '../harness/core/measure/series.ts';
import { type History, type Nanos, type NodeId, type Operation, unknownNode } from '../harness/core/model/types.ts';
import { groupBy } from '../harness/core/util/groups.ts';
import { jsonText, visible } from './text.ts';
import { describeIntervals } from './timeline/intervals.ts';

export interface Tally {
  readonly name: string;
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  /** No operation succeeded. A correct refusal, such as a failed compare-and-set, is a success. */
  readonly neverSucceeded: boolean;
  /** The median and p99 latency of the `ok` operations. Empty if there were none. */
  readonly latencies: readonly Nanos[];
  /** Most common first. */
  readonly errors: readonly { readonly text: string; readonly count: number }[];
}

export interface Breakdown {
  /** Counts only the load, so that a node that came up in time for the final reads does not look healthy. */
  readonly nodes: readonly Tally[];
  /** The reads of invariants and the final reads have their own rows. */
  readonly actions: readonly Tally[];
  /** The nodes that received none of the load, such as a database behind an API. */
  readonly idle: readonly NodeId[];
  /** When the load ended. The wait for the final reads that follows is not an outage. */
  readonly loadEnd: Nanos;
  /** A sentence on the intervals of the load that had no success. */
  readonly intervals: string;
  /** How long each fault affected the load. */
  readonly recoveries: readonly Recovery[];
}

const maxErrors = 3;
const maxErrorLength = 100;

/** @param checkers the names of the run's checkers. An invariant's reads have the name of its checker as their action. */
export function breakdownOf(
  { operations, header, faults, endedAt }: History,
  checkers: readonly string[] = [],
): Breakdown {
  const load = operations.filter(({ phase }) => phase !== 'final');
  const final = operations.filter(({ phase }) => phase === 'final');
  const isInvariant = ({ action, input }: Operation): boolean => input === null && checkers.includes(action);
  const nodes = talliesOf(load, ({ node }) => node).filter(({ name }) => name !== unknownNode);
  // The load runs longer than planned if faults wait for recovery, and shorter if a violation stops it.
  const planned = Math.max(header.load?.duration ?? endedAt, load.at(-1)?.calledAt ?? 0);
  const loadEnd = Math.min(planned, final[0]?.calledAt ?? endedAt);
  return {
    loadEnd,
    intervals: describeIntervals(load, loadEnd),
    recoveries: recoveriesOf(load, { faults, endedAt: loadEnd }),
    nodes,
    actions: [
      ...talliesOf(
        load.filter((operation) => !isInvariant(operation)),
        ({ action }) => action,
      ),
      ...talliesOf(load.filter(isInvariant), ({ action }) => `${action} (invariant)`),
      ...talliesOf(final, ({ action }) => `${action} (final)`),
    ],
    idle: nodes.length === 0 ? [] : header.nodes.filter((node) => !nodes.some(({ name }) => name === node)),
  };
}

function talliesOf(operations: readonly Operation[], nameOf: (operation: Operation) => string): Tally[] {
  const tallies = [...groupBy(operations, nameOf)].map(([name, group]) => {
    const byType = groupBy(group, ({ completion }) => completion.type);
    const latencies = new Float64Array(byType.get('ok')?.map(latencyOf) ?? []).sort();
    return {
      name: visible(name),
      ok: latencies.length,
      fail: byType.get('fail')?.length ?? 0,
      info: byType.get('info')?.length ?? 0,
      neverSucceeded: !group.some(succeeded),
      latencies: [0.5, 0.99].flatMap((share) => percentileOfSorted(latencies, share) ?? []),
      errors: commonErrors(group),
    };
  });
  return tallies.sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
}

/** Errors that differ only in numbers, such as IDs and ports, count as one. HTTP status codes stay apart. */
function commonErrors(operations: readonly Operation[]): Tally['errors'] {
  const counts = new Map<string, number>();
  for (const { completion } of operations) {
    if (completion.type === 'ok') continue;
    // The response to a refusal says why, such as "out of stock".
    const { error, output = null } = completion;
    const text = output === null ? error : `${error}: ${jsonText(output, maxErrorLength)}`;
    counts.set(text, (counts.get(text) ?? 0) + 1);
  }
  const kindOf = (error: string): string =>
    error.slice(0, 2 * maxErrorLength).replace(/(HTTP \d{3})|[\da-f-]{16,}|\d+/g, (_, status = '#') => status);
  const kinds = [...groupBy(counts.keys(), kindOf).values()].map((similar) => {
    const text = visible(truncate(similar[0], maxErrorLength));
    const count = sumBy(similar, (error) => counts.get(error) ?? 0);
    return { text: similar.length === 1 ? text : `${text} (or similar)`, count };
  });
  return kinds.sort((a, b) => b.count - a.count).slice(0, maxErrors);
}
