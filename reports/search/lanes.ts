/** The lanes of a failure's timeline: each node's roles, the faults on it, and its operations of the evidence. */

import { truncate } from '../../harness/core/measure/format.ts';
import { outcomeOfHook } from '../../harness/core/measure/hooks.ts';
import { type Interval, injectedFaults } from '../../harness/core/measure/phases.ts';
import { hookFault } from '../../harness/core/model/steps.ts';
import type { Fault, History, Nanos, NodeId, Observation } from '../../harness/core/model/types.ts';
import { faultText, visible } from '../text.ts';
import { type NodeLane, nodeLanes } from '../timeline/node-lanes.ts';
import type { Entry } from '../waterfall/entries.ts';

export interface Lane {
  readonly name: string;
  /** They follow each other, in one line. */
  readonly roles: readonly Bar[];
  /** These may overlap. */
  readonly bars: readonly Bar[];
}

export interface Bar extends Interval {
  readonly kind: 'leader' | 'role' | 'down' | 'paused' | 'fault' | 'hook' | 'ok' | 'fail' | 'info' | 'wrong';
  readonly label: string;
  /** The row of the lead-up that tells it. */
  readonly row?: string;
}

export interface Excerpt extends Interval {
  /** When the violation showed. Later faults have no step that explains them, and are left out. */
  readonly end: Nanos;
  readonly evidence: readonly Entry[];
  readonly outage: Omit<Bar, 'kind'> | undefined;
}

/** The line of roles shows these already. */
const takeNodesAway = ['kill', 'power', 'stop', 'pause', 'crash-point'];
const maxLabel = 56;

export const operationId = ({ operation }: Entry): string => `op${operation?.index}`;

/** After the nodes come the brokers and databases that had a fault, and then what concerns all nodes. */
export function lanesOf(history: History, { end, evidence, outage, ...window }: Excerpt): Lane[] {
  const { nodes } = history.header;
  const overlaps = ({ from, to }: Interval): boolean => from <= window.to && to >= window.from;
  const shown = (bars: readonly Bar[]): Bar[] =>
    bars
      .filter(overlaps)
      .map((bar) => ({ ...bar, label: visible(truncate(bar.label, maxLabel)) }))
      .sort((a, b) => a.from - b.from);
  const faults = injectedFaults(history).filter(({ from }) => from <= end);
  const isShared = (fault: Fault): boolean =>
    fault.nodes.length === 0 || (nodes.length > 1 && nodes.every((node) => fault.nodes.includes(node)));
  const barsOf = (some: readonly Fault[]): Bar[] => some.map((fault) => faultBar(fault, history));
  const faultsOn = (name: string): Fault[] => faults.filter((fault) => !isShared(fault) && fault.nodes.includes(name));
  const isNotInRoles = ({ nemesis }: Fault): boolean => !takeNodesAway.includes(nemesis);
  const spans = nodeLanes(history);
  const ofNodes = nodes.map((name): Lane => {
    const operations = evidence.filter(({ node }) => node === name).map(operationBar);
    const absences = spans.filter(({ node }) => node === name).flatMap(absencesIn);
    const bars = [...barsOf(faultsOn(name).filter(isNotInRoles)), ...operations];
    return { name, roles: shown(rolesOf(history, name, absences)), bars: shown(bars) };
  });
  const helpers = new Set(faults.flatMap((fault) => fault.nodes).filter((name) => !nodes.includes(name)));
  const ofAll = barsOf(faults.filter(isShared).filter(isNotInRoles));
  const others = [
    ...[...helpers].map((name) => ({ name, roles: [], bars: shown(barsOf(faultsOn(name))) })),
    { name: 'all', roles: [], bars: shown(outage ? [...ofAll, { ...outage, kind: 'wrong' }] : ofAll) },
  ];
  return [...ofNodes, ...others.filter(({ bars }) => bars.length > 0)];
}

const absencesIn = ({ spans }: NodeLane): Bar[] =>
  spans.flatMap(({ kind, from, to, label }) =>
    kind === 'down' || kind === 'paused' ? { kind, from, to, label: label.replace(/^power-/, 'power ') } : [],
  );

const faultBar = (fault: Fault, history: History): Bar => ({
  kind: fault.nemesis === hookFault ? 'hook' : 'fault',
  from: fault.from,
  to: fault.until ?? history.endedAt,
  label: fault.nemesis === hookFault ? hookLabel(fault, history) : faultText(fault),
});

const hookEndings = { ok: '', fail: '; refused', info: '; outcome unknown' };

/** Such as `snapshot; refused`. */
function hookLabel(call: Fault, history: History): string {
  const { action, input = null } = call.options;
  const { type = 'ok' } = outcomeOfHook(history, call) ?? {};
  return `${action}${input === null ? '' : ` ${JSON.stringify(input)}`}${hookEndings[type]}`;
}

const operationBar = (entry: Entry): Bar => ({
  kind: entry.isWrong ? 'wrong' : (entry.outcome ?? 'info'),
  from: entry.from,
  to: entry.to,
  label: `#${entry.operation?.index} ${entry.sort}`,
  row: operationId(entry),
});

/** A role lasts from the sample that shows it to the next change. After an absence, it is unknown until the next sample. */
function rolesOf({ observations, endedAt }: History, node: NodeId, absences: readonly Bar[]): Bar[] {
  const up = { kind: 'role', label: '' } as const;
  const isAway = (at: number): boolean => absences.some(({ from, to }) => from <= at && at < to);
  const changes = [
    { ...up, from: 0 },
    ...absences.flatMap((absence) => [absence, { ...up, from: absence.to }]),
    ...observations
      .filter((one) => one.node === node && !isAway(one.at))
      .map((one) => ({ ...roleIn(one), from: one.at })),
  ]
    .sort((a, b) => a.from - b.from)
    .filter(({ label }, position, all) => label !== all[position - 1]?.label);
  return changes.map(({ kind, label, from }, position) => ({
    kind,
    label,
    from,
    to: changes[position + 1]?.from ?? endedAt,
  }));
}

/** Only `leads` is part of a service's definition. Most systems call their other roles `role` or `state`. */
function roleIn({ leads, state }: Observation): Pick<Bar, 'kind' | 'label'> {
  if (leads !== undefined) return { kind: 'leader', label: leads.termless ? 'leader' : `leader, term ${leads.term}` };
  const fields: Record<string, unknown> = Object(state);
  const role = fields.role ?? fields.state;
  return { kind: 'role', label: typeof role === 'string' ? role.toLowerCase() : '' };
}
