/** Which pairs of role and fault a suite really injected, as recorded in the histories of the fixed variants. */

import { exclusionOf, pairKey, possibleFaults } from '#harness/core/faults/fault-model';
import type { Target } from '../flaws.ts';
import type { FaultCoverage, FaultPair, Finding } from '../results.ts';
import { patternsOf, takesFaultMatrix } from './fault-matrix.ts';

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
      if (injected.has(pairKey(role, fault))) return { role, fault, status: 'tested' };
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
