/**
 * Checks what nodes report against the faults that were injected. A peer that was down, paused, cut off or failing every
 * request cannot have been healthy, in sync, or part of a quorum. Simulator only.
 *
 * Anomaly: `false-report`.
 */
import type { Interval } from '../../harness/core/measure/phases.ts';
import type { History, NodeId } from '../../harness/core/model/types.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { breaches } from '../lib/breaches.ts';
import { describeOutage, type Outage, type OutageKind, outagesOf, prevents } from '../lib/outages.ts';
import { longestStall } from '../lib/stalls.ts';

/** A statement of a node that is true only if certain peers have answered it recently. */
export interface SelfReport {
  readonly node: NodeId;
  /** When the node made the statement, in nanoseconds. */
  readonly at: number;
  /** The statement as a clause, such as `b1 is healthy`. */
  readonly what: string;
  readonly peers: readonly NodeId[];
  /** How many of the peers must have answered. Default: all. */
  readonly atLeast?: number;
  /** The age of the oldest request whose answer the node may still rely on, in ms. */
  readonly withinMs: number;
}

export interface SelfReportsOptions {
  /** Extracts the statements from a history's notes and observations. Required. */
  reports(history: History): readonly SelfReport[];
  /** The kinds of outage that do not keep a peer from answering. Default: `disk-slow`. */
  readonly despite?: readonly OutageKind[];
}

/**
 * @example
 * selfReports({
 *   reports: ({ observations }) =>
 *     observations.filter(({ leads }) => leads).map(({ node, at }) => ({ node, at, what: 'it leads', peers: nodes, atLeast: 2, withinMs: 1000 })),
 * })
 */
export const selfReports = ({ reports, despite = ['disk-slow'] }: SelfReportsOptions): Checker =>
  breaches({
    name: 'self-reports',
    anomaly: 'false-report',
    what: 'reports in a run with outages',
    cases(history) {
      const outages = outagesOf(history).filter(({ kind }) => !despite.includes(kind));
      if (outages.length === 0) return [];
      return reports(history).map((report) => {
        const { node, at, what, withinMs } = report;
        const interval = { from: at - withinMs * 1e6 - 2 * longestStall(history), to: at };
        const reason = whyImpossible(outages, report, interval);
        const isFalse = reason !== undefined && keptTime(history, node, interval);
        return { at, breach: isFalse ? `False report: ${node} reported that ${what}, but ${reason}.` : undefined };
      });
    },
  });

/** Describes the outages that left too few peers to answer `node` within the interval, if there are any. */
export function whyImpossible(
  outages: readonly Outage[],
  { node, peers, atLeast = peers.length }: Pick<SelfReport, 'node' | 'peers' | 'atLeast'>,
  interval: Interval,
): string | undefined {
  const covering = outages.filter((outage) => prevents(outage, node, interval));
  if (covering.length === 0) return undefined;
  const reasons = peers.flatMap((peer) => covering.find((outage) => outage.node === peer) ?? []);
  return reasons.length > 0 && peers.length - reasons.length < atLeast
    ? reasons.map(describeOutage).join(', and ')
    : undefined;
}

/** A node that was paused, had a drifting clock or has just started cannot tell how old its information is. */
export const keptTime = (history: History, node: NodeId, { from, to }: Interval): boolean =>
  !outagesOf(history).some(
    (outage) =>
      outage.node === node && ['down', 'paused'].includes(outage.kind) && outage.from <= to && outage.to >= from,
  ) &&
  !history.faults.some(
    (fault) =>
      fault.nemesis === 'drift' && fault.nodes.includes(node) && fault.from <= to && (fault.until ?? to) >= from,
  );
