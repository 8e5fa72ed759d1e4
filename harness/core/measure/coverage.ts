/** Finds what a run failed to test although it looks as if it had, and says what its faults did cover (`Scenario.checkCoverage`). */

import type { Fault, History, NodeId } from '../model/types.ts';
import { lastChangeOf } from './deaths.ts';
import { refusingFollowers } from './followers.ts';
import { formatCount, formatDuration } from './format.ts';
import { succeeded } from './outcomes.ts';
import { injectedFaults } from './phases.ts';
import { commonestError } from './serving.ts';

/** The reasons why the run is inconclusive. */
export function gapsOf(history: History, clientNodes: readonly NodeId[]): string[] {
  return [
    ...idleNodes(history, clientNodes),
    ...missedFaults(history),
    ...missedLeader(history),
    ...idleRules(history),
  ];
}

function idleNodes(history: History, clientNodes: readonly NodeId[]): string[] {
  const { operations } = history;
  const served = new Set(operations.filter(succeeded).map(({ node }) => node));
  // The `serving` checker explains a run without any success.
  if (served.size === 0) return [];
  const followers = refusingFollowers(history);
  return clientNodes
    .filter((node) => !served.has(node) && !followers.includes(node))
    .map((node) => {
      const attempts = operations.filter((operation) => operation.node === node);
      return attempts.length === 0
        ? `${node} never served, because no client used it: raise \`concurrency\` to ${clientNodes.length} or more, or remove it from \`clientNodes\``
        : `${node} never served: all ${formatCount(attempts.length)} of its operations failed (${commonestError(attempts)}); check its log, set \`leads\` if it is a follower, or remove it from \`clientNodes\``;
    });
}

const takesDown: readonly string[] = ['kill', 'stop', 'power', 'wipe'];
const needsProcess: readonly string[] = [...takesDown, 'pause'];

/** The earlier fault from which the node had not come back. A heal ends when the node is ready. */
const holderOf = (history: History, fault: Fault, node: NodeId): Fault | undefined =>
  injectedFaults(history).find(
    ({ id, nemesis, nodes, from, until = Number.POSITIVE_INFINITY }) =>
      takesDown.includes(nemesis) &&
      nodes.includes(node) &&
      (from < fault.from || (from === fault.from && id < fault.id)) &&
      fault.from < until,
  );

const hasExited = (history: History, { from }: Fault, node: NodeId): boolean =>
  lastChangeOf(history, node, from)?.kind === 'crashed';

/** Whether the fault was aimed at processes, none of which was up. */
export const isMiss = (history: History, fault: Fault): boolean =>
  needsProcess.includes(fault.nemesis) &&
  fault.nodes.length > 0 &&
  fault.nodes.every((node) => holderOf(history, fault, node) !== undefined || hasExited(history, fault, node));

const ruleOf = ({ nemesis, options }: Pick<Fault, 'nemesis' | 'options'>): string => JSON.stringify([nemesis, options]);

function missedFaults(history: History): string[] {
  const faults = injectedFaults(history);
  const misses = faults.filter((fault) => isMiss(history, fault));
  const waits = history.header.load?.recoverWithin !== undefined;
  const effective = new Set(faults.filter((fault) => !misses.includes(fault)).map(ruleOf));
  // If faults wait for recovery, only those that were planned to overlap can miss, and a random plan has some in most runs.
  const [miss] = misses.filter((fault) => !waits || !effective.has(ruleOf(fault)));
  if (miss === undefined) return [];
  const node = miss.nodes[0] as NodeId;
  const holder = holderOf(history, miss, node);
  const advice = waits ? 'do not let these faults overlap' : 'set `recoverWithin`, or a longer `gap`';
  const why =
    holder === undefined
      ? 'it had exited'
      : `it had not come back from the ${holder.nemesis} at ${formatDuration(holder.from)}; ${advice}`;
  return [`the ${miss.nemesis} at ${formatDuration(miss.from)} tested nothing, because ${node} was not up: ${why}`];
}

/** A preset may aim at the leader of a system that has none, so only the test's own plan counts. */
function missedLeader({ header, faults }: History): string[] {
  const aimed = faults.filter(({ options }) => options.target === 'primary' || options.shape === 'isolate-primary');
  const [first] = aimed;
  if (first === undefined || header.changed?.otherFaults === true) return [];
  if (aimed.some(({ lacked }) => lacked !== 'leader')) return [];
  return [`no fault reached the leader: ${first.nemesis} was skipped (${first.skipped}); check \`leads\``];
}

/** The rules of the plan that never did what they say, which the faults of other rules would hide. */
function idleRules(history: History): string[] {
  const { header, faults } = history;
  // A run without any fault is reported as such.
  if (injectedFaults(history).length === 0) return [];
  // A rule that takes links in turn applies only to those that exist. Other rotating rules are recorded with their victim.
  const rules = new Set(header.schedule.filter(({ options }) => options.between !== 'next').map(ruleOf));
  const isLeaderMissed = missedLeader(history).length > 0;
  const reasonOf = ({ nemesis, skipped, lacked, struck, healed }: Fault): string | undefined => {
    const unstaged = healed.find(({ isUnstaged }) => isUnstaged);
    if (skipped === undefined) return unstaged && `${nemesis} was ${unstaged.how}`;
    if (lacked === 'role') {
      return `${nemesis} was skipped (${skipped}); name a service, or select the leader with \`target: 'primary'\``;
    }
    // A preset names faults that not every system supports. A skip with evidence found its work done by another fault.
    const isExplained = header.changed?.otherFaults || struck.length > 0 || (isLeaderMissed && lacked === 'leader');
    return isExplained ? undefined : `${nemesis} was skipped (${skipped})`;
  };
  const gaps = [...rules].flatMap((rule) => {
    const reasons = faults.filter((fault) => ruleOf(fault) === rule).map(reasonOf);
    return reasons.includes(undefined) ? [] : (reasons[0] ?? []);
  });
  return [...new Set(gaps)];
}

/** The note that records the end of a one-off task. */
export const finishedNote = 'finished';

/** What the faults reached, and which nodes were exempt from them. Undefined if there is nothing to say. */
export function coverageOf(history: History): string | undefined {
  const tasks = history.events
    .filter(({ kind, name }) => kind === 'note' && name === finishedNote)
    .map(({ node }) => `${node} exited with code 0 and counted as a one-off task.`);
  return [reachOf(history) ?? [], tasks.sort()].flat().join(' ') || undefined;
}

/** Such as `Covered api-1, db (kill); api ↔ db (partition, reset).` */
function reachOf(history: History): string | undefined {
  const kindsByVictim = new Map<string, Set<string>>();
  for (const fault of injectedFaults(history).filter((fault) => !isMiss(history, fault) && !isIdle(fault))) {
    const kind = fault.link?.isOneWay ? `one-way ${fault.nemesis}` : fault.nemesis;
    for (const victim of victimsOf(fault))
      kindsByVictim.set(victim, (kindsByVictim.get(victim) ?? new Set()).add(kind));
  }
  const victimsByKinds = new Map<string, string[]>();
  for (const victim of [...kindsByVictim.keys()].sort()) {
    const kinds = [...(kindsByVictim.get(victim) ?? [])].sort().join(', ');
    victimsByKinds.set(kinds, [...(victimsByKinds.get(kinds) ?? []), victim]);
  }
  const parts = [...victimsByKinds].map(([kinds, victims]) => `${victims.join(', ')} (${kinds})`);
  return parts.length === 0 ? undefined : `Covered ${parts.join('; ')}.`;
}

function isIdle({ healed }: Fault): boolean {
  const counts = healed.flatMap(({ affected }) => affected ?? []);
  return counts.length > 0 && counts.every((count) => count === 0);
}

function victimsOf({ options, nodes, link }: Fault): readonly string[] {
  if (options.target === 'primary' || options.shape === 'isolate-primary') return ['the leader'];
  return link === undefined ? nodes : [[link.from, link.to].sort().join(' ↔ ')];
}
