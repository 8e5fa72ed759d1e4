/** The faults that a target promises to tolerate, and so the pairs of role and fault that its fault matrix tests. */

import { injectedFaults } from '../measure/phases.ts';
import type { FaultRule, Scenario, Target } from '../model/target.ts';
import type { History, NodeId } from '../model/types.ts';
import { HarnessError } from '../util/errors.ts';
import { rulesOf } from './fault-plan.ts';

export const matrixFaults = [
  'kill',
  'power',
  'pause',
  'partition',
  'slow',
  'loss',
  'redeliver',
  'disk-slow',
  'disk-error',
  'clock',
] as const;

/** A kind of fault in the fault matrix, named after its main nemesis. */
export type MatrixFault = (typeof matrixFaults)[number];

/**
 * The faults that a target must tolerate: every kind at every role, except those that are excluded.
 *
 * @example faultModel: { excludes: [{ faults: ['kill', 'power'], role: 'cache', because: 'it keeps its data in memory' }] }
 */
export interface FaultModel {
  readonly excludes: readonly FaultExclusion[];
}

/** Faults that a target does not promise to tolerate. */
export interface FaultExclusion {
  readonly faults: readonly MatrixFault[];
  /** Default: all roles. */
  readonly role?: string;
  /** The reason, which the report shows. */
  readonly because: string;
}

/** @throws HarnessError if the fault model names an unknown fault or role, lacks a reason, or cannot take effect */
export function validateFaultModel({ name, faultModel, node, roles, defaultNodes }: Target): void {
  if (faultModel === undefined) return;
  const refuse = (problem: string, hint: string): never => {
    throw new HarnessError({ code: 'bad-usage', message: `The \`faultModel\` of \`${name}\` ${problem}.`, hint });
  };
  if (node === undefined) refuse('has no effect, because the target has no node code', 'Remove it.');
  if (!Array.isArray(faultModel.excludes))
    refuse('has no list `excludes`', 'Write `{ excludes: [] }` to allow all faults.');
  const known = [...new Set(Object.values(roles(defaultNodes)))];
  const useFaults = `Use ${matrixFaults.join(', ')}.`;
  for (const { faults, role, because } of faultModel.excludes) {
    if (!Array.isArray(faults)) refuse('has an exclusion without a list `faults`', useFaults);
    for (const fault of faults)
      if (!matrixFaults.includes(fault)) refuse(`names the unknown fault \`${fault}\``, useFaults);
    if (role !== undefined && !known.includes(role))
      refuse(`names the unknown role \`${role}\``, `Use ${known.join(', ')}.`);
    if (!because) refuse(`excludes ${faults.join(', ')} without a reason`, 'Add `because`.');
  }
}

/** The other nemeses that count as a fault of the matrix. */
const equivalents: Readonly<Record<string, MatrixFault>> = {
  stop: 'kill',
  'rolling-restart': 'kill',
  'torn-write': 'power',
  partitions: 'partition',
  clog: 'slow',
  reorder: 'slow',
  'disk-full': 'disk-error',
  'disk-read-only': 'disk-error',
  drift: 'clock',
};

/** The fault of the matrix that a nemesis injects, if any. */
export function matrixFaultOf({ nemesis, options }: Pick<FaultRule, 'nemesis' | 'options'>): MatrixFault | undefined {
  if (nemesis === 'crash-loop' || nemesis === 'crash-point') return options?.by === 'kill' ? 'kill' : 'power';
  return Object.hasOwn(equivalents, nemesis) ? equivalents[nemesis] : matrixFaults.find((name) => name === nemesis);
}

const networkFaults: readonly MatrixFault[] = ['partition', 'slow', 'loss', 'redeliver'];

/** The kinds of fault that exist in a cluster of this size. A single node has no links. */
export const possibleFaults = (nodes: number): readonly MatrixFault[] =>
  matrixFaults.filter((fault) => nodes > 1 || !networkFaults.includes(fault));

/** Why the target does not promise to tolerate the fault at this role, if its fault model says so. */
export const exclusionOf = ({ faultModel }: Target, role: string, fault: MatrixFault): string | undefined =>
  faultModel?.excludes.find((excluded) => excluded.faults.includes(fault) && (excluded.role ?? role) === role)?.because;

/**
 * The kinds of fault to generate for a scenario, before exclusions. Without a fault model, a failure under a kind that the
 * scenario never injects would be a false alarm. Any scenario that has faults must tolerate slowness.
 */
export function toleratedFaults({ faultModel }: Target, { faults }: Scenario): readonly MatrixFault[] {
  if (faultModel !== undefined) return matrixFaults;
  const rules = faults.flatMap(rulesOf);
  const used = rules.flatMap((rule) => (rule.nemesis === 'duplicate' ? 'redeliver' : (matrixFaultOf(rule) ?? [])));
  return used.length === 0 ? [] : [...used, 'slow', 'disk-slow'];
}

export const pairKey = (role: string, fault: string): string => `${role} ${fault}`;

/** The distinct pairs that one run injected, such as `worker kill`. */
export function faultPairsOf(history: History, roles: Readonly<Record<NodeId, string>>): string[] {
  const pairs = injectedFaults(history).flatMap((injected) => {
    const fault = matrixFaultOf(injected);
    return fault === undefined
      ? []
      : injected.nodes.flatMap((node) => (roles[node] ? pairKey(roles[node], fault) : []));
  });
  return [...new Set(pairs)];
}
