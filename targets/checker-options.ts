/** The options of each built-in checker. They decide what passes, so an unknown one is refused. */
import { type Fields, oneOf, strictShapeOf } from '../harness/config-keys.ts';
import type { checkers } from './built-ins.ts';

type Name = keyof typeof checkers;
type OptionsOf<Checker extends Name> =
  Required<Parameters<(typeof checkers)[Checker]>> extends [...unknown[], infer Last] ? NonNullable<Last> : never;

export function refuseUnknownCheckerOptions(name: Name, args: readonly unknown[]): void {
  if (selfChecking.some((other) => other === name)) return;
  const byName: Partial<Record<Name, object>> = options;
  // The first argument of `backlog` names the user's gauges.
  strictShapeOf<object>(byName[name] ?? {})(args[name === 'backlog' ? 1 : 0], `checkers.${name}`);
}

const selfChecking = ['slo', 'limits', 'recovery'] as const;

const registerOptions = strictShapeOf<NonNullable<OptionsOf<'transactional'>['registers']>>({
  wfr: 0,
  sequentialKeys: 0,
  linearizableKeys: 0,
  initialValue: 0,
});
const bound = oneOf({
  atLeast: strictShapeOf<{ atLeast: number }>({ atLeast: 0 }),
  atMost: strictShapeOf<{ atMost: number }>({ atMost: 0 }),
});

const options: {
  readonly [Checker in Exclude<Name, (typeof selfChecking)[number]> as [OptionsOf<Checker>] extends [never]
    ? never
    : Checker]: Fields<OptionsOf<Checker>>;
} = {
  linearizable: { model: 0, initial: 0, except: 0, certificate: 0, configurations: 0, milliseconds: 0 },
  transactional: { workload: 0, consistency: 0, registers: registerOptions, certificate: 0 },
  transfers: { initial: 0 },
  'data-loss': { lossWithinMs: 0 },
  'split-brain': { stepDownWithinMs: 0, electionTimeoutMs: 0, tolerance: 0, signs: 0 },
  'election-storm': { elections: 0, windowMs: 0, leaderlessMs: 0 },
  availability: { mustRecoverWithinMs: 0, actions: 0 },
  'mutual-exclusion': { ttlMs: 0, tokens: 0 },
  overtaking: { most: 0 },
  deadlock: { withinMs: 0 },
  'state-machine': { event: 0, initial: 0, edges: 0 },
  rates: {
    name: 0,
    anomaly: 0,
    events: 0,
    because: 0,
    claim: bound,
    alpha: 0,
    detects: 0,
    pooled: 0,
    optional: 0,
    samples: 0,
  },
  served: { medianMs: 0, isWell: 0, recoveryMs: 0, despite: 0 },
  backlog: { recoveryMs: 0, despite: 0 },
  goodput: { atLeast: 0, afterMs: 0, withinMs: 0 },
  amplification: { calls: 0, attempts: 0, atMost: 0, windowMs: 0, saved: 0 },
  isolation: { withinMs: 0, atLeast: 0 },
  permits: { eachCall: 0 },
  deadline: { withinMs: 0, slackMs: 0 },
  admission: { rate: 0, burst: 0, slack: 0, uncertainMs: 0, keepers: 0 },
  staleness: { withinMs: 0 },
  sessions: { guarantees: 0 },
  conservation: { total: 0, reads: 0, mayBeNegative: 0 },
  balance: { gauge: 0, atMost: 0 },
  movement: { slots: 0, atMost: 0, counter: 0, note: 0 },
  answered: { spare: 0 },
  kafka: { retains: 0, monotonicCommits: 0 },
  'ok-share': { least: 0 },
  spread: { median: 0, p95: 0, p99: 0, max: 0 },
  'fan-out/aggregate': { tasks: 0 },
  traffic: { most: 0 },
  needs: { of: 0, despite: 0 },
  'self-reports': { reports: 0, despite: 0 },
  'cache/stampede': { atMost: 0, inAll: 0, fromMs: 0 },
  'cache/hit-rate': { atLeast: 0, tier: 0, filledAfterMs: 0 },
  'proxy/flapping': { atMost: 0, withinMs: 0 },
  'proxy/capacity': { backends: 0, atLeast: 0 },
  'partitioning/bystanders': { withinMs: 0, fromMs: 0, atLeast: 0 },
  'partitioning/isolated-failure': { atLeast: 0 },
  'stream/windows': { windowMs: 0, slideMs: 0, sessionGapMs: 0 },
  'recoverable-stream/windows': { windowMs: 0, slideMs: 0, sessionGapMs: 0 },
};
