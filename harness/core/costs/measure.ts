/** Measures what the faults of one run have cost. */

import { maxBy } from 'es-toolkit';
import { isApplication } from '../measure/application.ts';
import { latencyOf } from '../measure/latency.ts';
import { isAnswered, succeeded } from '../measure/outcomes.ts';
import { disturbingFaults, type Interval } from '../measure/phases.ts';
import { hookFault } from '../model/steps.ts';
import type { Fault, History, Nanos, NodeId, Operation } from '../model/types.ts';
import { groupBy } from '../util/groups.ts';
import { countWhile, lastWhile, maxOf } from '../util/sorted.ts';
import { causeOf, classOf, leadersIn, nodesHitBy, type Topology } from './causes.ts';
import { histogramOf } from './histogram.ts';
import { type Incident, incidentsOf } from './incidents.ts';
import { type Culprit, culpritOfStaleRead, culpritsOfLosses } from './misses.ts';
import {
  type Access,
  addRows,
  type Cause,
  type Costs,
  type CostView,
  type FaultCost,
  type LongestOutage,
  type Misses,
  type Service,
  type Tally,
} from './model.ts';
import {
  longestSilenceIn,
  type Outage,
  outagesIn,
  type Requests,
  requestsOf,
  shortestOutage,
  type Wait,
} from './outages.ts';

export interface MeasuredRun extends Pick<Topology, 'groups'> {
  readonly history: History;
  readonly view: CostView;
  readonly clientNodes: readonly NodeId[];
  readonly misses: Required<Misses>;
}

interface Traffic extends Requests {
  readonly sent: readonly Operation[];
  readonly outages: readonly Outage[];
}

export function costsOf(run: MeasuredRun): Costs {
  const { history, view, groups, misses } = run;
  const { seed, nodes } = history.header;
  const isRemedy = ({ nemesis, options }: Fault): boolean =>
    nemesis === hookFault && view.remedies?.includes(String(options.action)) === true;
  const faults = disturbingFaults(history).filter((fault) => !isRemedy(fault));
  const [writes, reads] = [trafficOf('write', faults, run), trafficOf('read', faults, run)];
  const proofs = writes.served.length > 0 ? writes : reads;
  const incidents = incidentsOf(faults, proofs, [...writes.outages, ...reads.outages], history.endedAt);
  const evidence = { reads: reads.served.filter(({ action }) => action !== view.copyRead), writes: writes.sent };
  const lost = culpritsOfLosses(misses.lost, evidence, incidents);
  const stale = misses.stale.map((miss) => culpritOfStaleRead(miss, incidents));
  const [ofWrites, ofReads] = [servicesOf(writes, incidents, seed), servicesOf(reads, incidents, seed)];
  const [lostBy, staleBy] = [talliesOf(lost, seed), talliesOf(stale, seed)];
  const topology = { nodes, groups, leaderAt: leadersIn(history, view) };
  function causeOfIncident({ faults, from }: Incident): Cause {
    const general = causeOf(faults, topology);
    return view.causeAt?.(history, from, general) ?? general;
  }
  const rowOf = (culprit: Culprit): FaultCost => ({
    cause: typeof culprit === 'string' ? { kind: culprit } : causeOfIncident(culprit),
    times: typeof culprit === 'string' ? 0 : 1,
    lostWrites: lostBy(culprit),
    staleReads: staleBy(culprit),
    writes: ofWrites(culprit),
    reads: ofReads(culprit),
  });
  const culprits: Culprit[] = ['none', ...incidents, ...(lost.includes('unknown') ? (['unknown'] as const) : [])];
  const { leaderName = view.primariesIn === undefined ? 'leader' : 'primary' } = view;
  return { leaderName, rows: addRows(culprits.map(rowOf)).map((row) => withAdvice(row, view)) };
}

function withAdvice(row: FaultCost, { adviceOn }: CostView): FaultCost {
  const advice = adviceOn?.(row) ?? [];
  return advice.length === 0 ? row : { ...row, advice };
}

function trafficOf(access: Access, faults: readonly Fault[], { history, view, clientNodes }: MeasuredRun): Traffic {
  const { operations, header, endedAt } = history;
  // Behind a gateway, clients cannot read a node's copy.
  const sent = operations.filter(
    (one) => view.accessOf(one) === access && (one.action !== view.copyRead || clientNodes.includes(one.node)),
  );
  // An application may rightly refuse most requests, as when an item is sold out.
  const isServed = isApplication(history) ? isAnswered : succeeded;
  const requests = requestsOf(
    sent,
    isServed,
    sent.length === 0 ? [] : downtimesOf(faults, clientNodes, endedAt),
    endedAt,
  );
  // A fault of all links leaves each node able to serve.
  const disabling = faults.filter(
    (fault) =>
      fault.nemesis !== hookFault && (classOf(fault) === 'crash' || nodesHitBy(fault).length < header.nodes.length),
  );
  const absences = disabling.flatMap((fault) =>
    nodesHitBy(fault).map((node) => ({ node, from: fault.from, to: fault.until ?? endedAt })),
  );
  const nodes = view.isRouted && access === 'write' ? [] : clientNodes;
  return { ...requests, sent, outages: outagesIn(requests, { nodes, absences }) };
}

/** These end the process at once, and their heal ends when the node responds again. */
const instantDeaths = ['kill', 'power'];

/** If only one node serves clients, no request is needed to show that they are not served while it is dead. */
function downtimesOf(faults: readonly Fault[], [node, ...others]: readonly NodeId[], endedAt: Nanos): Wait[] {
  if (node === undefined || others.length > 0) return [];
  return faults
    .filter(({ nemesis, nodes }) => instantDeaths.includes(nemesis) && nodes.length === 1 && nodes[0] === node)
    .map(({ from, until = endedAt }) => ({ node, from, to: until }));
}

function talliesOf(culprits: readonly Culprit[], seed: number): (culprit: Culprit) => Tally {
  const counts = groupBy(culprits, (culprit) => culprit);
  return (culprit) => {
    const total = counts.get(culprit)?.length ?? 0;
    const at = typeof culprit === 'string' ? 0 : culprit.from;
    return total === 0 ? { total } : { total, worst: { value: total, seed, at } };
  };
}

function servicesOf(traffic: Traffic, incidents: readonly Incident[], seed: number): (culprit: Culprit) => Service {
  const incidentAt = (time: Nanos): Incident | undefined => lastWhile(incidents, ({ from }) => from <= time);
  const outages = groupBy(traffic.outages, ({ to }) => incidentAt(to));
  const successes = groupBy(traffic.served, ({ calledAt, returnedAt = calledAt }): Culprit | undefined => {
    const incident = incidentAt(returnedAt);
    if (incident === undefined || calledAt >= incident.recoveredAt) return 'none';
    return calledAt <= incident.healedAt ? incident : undefined;
  });
  return (culprit) => {
    const latencies = histogramOf((successes.get(culprit) ?? []).map(latencyOf));
    const longest = typeof culprit === 'string' ? undefined : longestIn(culprit, outages.get(culprit) ?? [], traffic);
    if (longest === undefined) return { outages: {}, latencies };
    // A length that is known only roughly would pull the median down.
    const isExact = (longest.margin ?? 0) <= longestSilenceIn(longest.value);
    return {
      outages: histogramOf(isExact || longest.value === 0 ? [longest.value] : []),
      longest: { ...longest, seed },
      latencies,
    };
  };
}

/** Undefined if too few requests were sent to tell. */
function longestIn(
  incident: Incident,
  outages: readonly Outage[],
  { returns }: Requests,
): Omit<LongestOutage, 'seed'> | undefined {
  const { from: at, healedAt } = incident;
  const lengthOf = ({ from, to }: Interval): Nanos => to - Math.max(from, at);
  const longest = maxBy(outages, lengthOf);
  if (longest !== undefined && lengthOf(longest) >= shortestOutage) {
    const value = lengthOf(longest);
    const margin = lengthOf(longest.between) - value;
    return Number.isFinite(margin) ? { value, at, margin } : { value, at };
  }
  const during = returns.slice(
    countWhile(returns, (time) => time < at),
    countWhile(returns, (time) => time <= healedAt),
  );
  const ends = [...during, returns[countWhile(returns, (time) => time <= healedAt)] ?? Number.POSITIVE_INFINITY];
  const margin = maxOf(ends.map((time, position) => time - (ends[position - 1] ?? at)));
  const isSeen = margin <= longestSilenceIn(healedAt - at);
  return isSeen ? { value: 0, at, margin } : undefined;
}
