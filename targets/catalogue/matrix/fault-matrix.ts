/**
 * The fault matrix: a generated pattern that repeats each scenario of a simulated target under generated faults. Scenarios aim
 * at the role that their flaw needs, so without it some roles would never be restarted, paused or cut off.
 */

import { exclusionOf, possibleFaults, toleratedFaults } from '#harness/core/faults/fault-model';
import { nemesesOf } from '#harness/core/faults/fault-plan';
import { durationsAround } from '#harness/core/model/boundaries';
import type { Control, FaultPlan, Scenario } from '#harness/core/model/target';
import type { FailurePattern, Target } from '../flaws.ts';
import { boundaryLoad } from './boundary-load.ts';
import { type MatrixCluster, randomPlan, sweepPlan, unnoticedPlan } from './matrix-plan.ts';

const generated = new WeakMap<Target, readonly FailurePattern[]>();

/** A target's own patterns, followed by its optional ones and by its fault matrix if it has one. */
export function patternsOf(target: Target): readonly FailurePattern[] {
  const patterns = generated.get(target) ?? [
    ...target.patterns,
    ...(target.optionalPatterns ?? []),
    ...faultMatrixOf(target),
  ];
  generated.set(target, patterns);
  return patterns;
}

/** The pattern as a result stores it. Generated plans are large, and the finding of each control already has its own. */
export function withoutPlans(pattern: FailurePattern): FailurePattern {
  if (pattern.isGenerated !== true) return pattern;
  const controls = (pattern.controls ?? []).map((control) => ({
    ...control,
    scenario: { ...control.scenario, faults: [] },
  }));
  return { ...pattern, controls };
}

/** A library promises nothing about the faults of the machine that it runs on, unless it has a fault model. */
export const takesFaultMatrix = ({ node, worlds, kind, faultModel }: Target): boolean =>
  node !== undefined && worlds.includes('sim') && (kind !== 'library' || faultModel !== undefined);

function faultMatrixOf(target: Target): FailurePattern[] {
  const id = `${target.name}/fault-matrix`;
  if (!takesFaultMatrix(target) || target.patterns.some((pattern) => pattern.id === id)) return [];
  const controls = controlsOf(target);
  const title = 'Every fault at every role';
  return controls.length === 0 ? [] : [{ id, title, worlds: ['sim'], controls, isGenerated: true }];
}

/** One of the target's own scenarios. */
interface Base {
  /** Unique within the target. */
  readonly name: string;
  /** The flaw or control that it belongs to, for descriptions. */
  readonly source: string;
  readonly scenario: Scenario;
}

/**
 * One control per role, which makes sure that it meets every fault, and one with random faults per distinct scenario. The matrix
 * therefore takes about as long as the target's own patterns. Each workload also gets one with idle gaps and bursts, and one
 * with faults that clients must not notice.
 */
function controlsOf(target: Target): Control[] {
  const bases = basesOf(target);
  const control = (name: string, faults: string, { source, scenario }: Base, plan: readonly FaultPlan[]): Control[] =>
    plan.length === 0
      ? []
      : [
          {
            name,
            about: `${faults}, with the load and settings of ${source}`,
            scenario: { ...scenario, faults: [...plan, ...stimuliOf(scenario)] },
          },
        ];
  const clusters = bases.map((base, index) => ({ base, cluster: clusterOf(target, base.scenario, index) }));
  const sweeps = [...new Set(clusters.flatMap(({ cluster }) => cluster.roles))].flatMap((role) =>
    clusters
      .filter(({ cluster }) => cluster.roles.includes(role))
      .slice(0, 1)
      .flatMap(({ base, cluster }) =>
        control(`at-${role}`, `every fault in turn at the role ${role}`, base, sweepPlan(cluster, role)),
      ),
  );
  const random = clusters.flatMap(({ base, cluster }) =>
    control(`like-${base.name}`, 'random faults at one role', base, randomPlan(cluster)),
  );
  // Without other faults, because together they can leave too little load for a verdict.
  const perWorkload = clusters
    .filter(({ base }) => bases.find(({ scenario }) => scenario.workload === base.scenario.workload) === base)
    .flatMap(({ base, cluster }) => {
      const { workload, settings } = base.scenario;
      const load = boundaryLoad({ ...target.reference, ...settings }, base.scenario);
      return [
        ...control(`bursts-of-${workload}`, 'idle gaps and bursts', base, [load]),
        ...control(`unnoticed-by-${workload}`, 'clocks set back, or duplicated messages', base, unnoticedPlan(cluster)),
      ];
    });
  return random.length === 0 ? sweeps : [...sweeps, ...random, ...perWorkload];
}

function basesOf(target: Target): Base[] {
  const bases = new Map<string, Base>();
  for (const { id, flaws = [], controls = [] } of target.patterns.filter(({ worlds }) => worlds.includes('sim'))) {
    for (const { name, scenario } of [...flaws, ...controls]) {
      const key = JSON.stringify(scenario);
      if (bases.has(key) || toleratedFaults(target, scenario).length === 0) continue;
      const isTaken = [...bases.values()].some((base) => base.name === name);
      bases.set(key, {
        name: isTaken ? `${id.split('/').at(-1)}-${name}` : name,
        source: `${name} in ${id}`,
        scenario: target.faultModel === undefined ? withoutOwnCheckers(scenario) : scenario,
      });
    }
  }
  return [...bases.values()];
}

/** A scenario's own checkers may hold only under its own faults. Those of the workload remain. */
const withoutOwnCheckers = (scenario: Scenario): Scenario => ({
  ...scenario,
  checkers: scenario.checkers.filter(({ name }) => name === 'crashes'),
});

/** A target may have dozens of durations. Its scenarios share them out, which keeps each plan small. */
const windowsPerScenario = 6;

function clusterOf(target: Target, scenario: Scenario, index: number): MatrixCluster {
  const { nodes = target.defaultNodes, settings, duration } = scenario;
  const roleOfEach = Object.values(target.roles(nodes));
  const roles = [...new Set(roleOfEach)];
  const tolerated = toleratedFaults(target, scenario);
  const kinds = possibleFaults(roleOfEach.length).filter((fault) => tolerated.includes(fault));
  const windows = durationsAround({ ...target.reference, ...settings }, duration / 2);
  const stride = Math.ceil(windows.length / windowsPerScenario);
  return {
    roles,
    hasLeader: target.leads !== undefined,
    windows: windows.filter((_, position) => (position + index + 1) % stride === 0),
    tolerates: (role, fault) => kinds.includes(fault) && exclusionOf(target, role, fault) === undefined,
  };
}

/** Nemeses that drive a target into its other states, such as an open circuit, without using up its tolerance of faults. */
const stimuli: readonly string[] = ['dependency', 'operator', 'membership', 'lull'];

const stimuliOf = ({ faults }: Scenario): FaultPlan[] =>
  faults.filter((plan) => nemesesOf(plan).every((nemesis) => stimuli.includes(nemesis)));
