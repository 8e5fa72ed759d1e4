/** Which pairs of role and fault a suite really injected, as recorded in the histories of the fixed variants. */
import { injectedFaults } from '../measure/phases.ts';
import type { FaultCoverage, FaultPair, Finding } from '../model/finding.ts';
import type { Target } from '../model/target.ts';
import type { History, NodeId } from '../model/types.ts';
import { patternsOf, takesFaultMatrix } from './fault-matrix.ts';
import { exclusionOf, matrixFaultOf, possibleFaults } from './fault-model.ts';

const keyOf = (role: string, fault: string): string => `${role} ${fault}`;

/** The distinct pairs that one run injected, such as `worker kill`. */
export function faultPairsOf(history: History, roles: Readonly<Record<NodeId, string>>): string[] {
  const pairs = injectedFaults(history).flatMap((injected) => {
    const fault = matrixFaultOf(injected);
    return fault === undefined ? [] : injected.nodes.flatMap((node) => (roles[node] ? keyOf(roles[node], fault) : []));
  });
  return [...new Set(pairs)];
}

/** The coverage of each simulated target whose patterns were all run, including its fault matrix. */
export function faultCoverageOf(targets: Iterable<Target>, findings: readonly Finding[]): FaultCoverage[] {
  return [...targets].filter(takesFaultMatrix).flatMap((target) => {
    const own = findings.filter((finding) => finding.target === target.name);
    const patterns = patternsOf(target).filter(({ worlds }) => worlds.includes('sim'));
    if (!patterns.every(({ id }) => own.some(({ pattern }) => pattern.id === id))) return [];
    const injected = new Set(own.flatMap(({ tests }) => tests.flatMap(({ faultPairs = [] }) => faultPairs)));
    return injected.size === 0 ? [] : [{ target: target.name, pairs: pairsOf(target, injected) }];
  });
}

function pairsOf(target: Target, injected: ReadonlySet<string>): FaultPair[] {
  const roleOfEach = Object.values(target.roles(target.defaultNodes));
  return [...new Set(roleOfEach)].flatMap((role) =>
    possibleFaults(roleOfEach.length).map((fault): FaultPair => {
      if (injected.has(keyOf(role, fault))) return { role, fault, status: 'tested' };
      const because = exclusionOf(target, role, fault);
      if (because !== undefined) return { role, fault, status: 'excluded', because };
      const hint = 'add `faultModel: { excludes: [] }` to the target to test it';
      return { role, fault, status: 'untested', ...(target.faultModel === undefined ? { because: hint } : {}) };
    }),
  );
}

/** Combines the coverage of shards: a pair is tested if any shard tested it. */
export function mergeFaultCoverage(all: readonly FaultCoverage[]): FaultCoverage[] {
  const merged = new Map<string, FaultCoverage>();
  for (const { target, pairs } of all) {
    const earlier = merged.get(target)?.pairs ?? pairs;
    merged.set(target, {
      target,
      pairs: pairs.map((pair, index) => (pair.status === 'tested' ? pair : (earlier[index] ?? pair))),
    });
  }
  return [...merged.values()];
}
