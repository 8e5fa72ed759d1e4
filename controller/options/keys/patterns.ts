/** The keys of a pattern, down to its fault plans. */
import { checkedElsewhere, oneOf, type Shape, shapeOf, strictShapeOf } from '#harness/config-keys';
import type { Control, DocumentCard, FaultPlan, FaultRule, Scenario, Span, Varied } from '#harness/core/model/pattern';
import type { Checker } from '#harness/core/model/verdict';
import type { Claim, Documentation, FailurePattern, Flaw, Resolution, Signal } from '#targets/catalogue/flaws';
import { workloadOptionsOf } from './workloads.ts';

type PlanWith<Key extends string> = Extract<FaultPlan, Record<Key, unknown>>;

const span = shapeOf<Extract<Span, { share: unknown }>>({ share: 0 });
const part: Shape = (value, path) => faultPlan(value, path);

export const faultPlan = oneOf({
  nemesis: shapeOf<FaultRule>({ nemesis: 0, options: checkedElsewhere, first: span, lasts: span, gap: span, times: 0 }),
  at: shapeOf<PlanWith<'at'>>({ at: span, of: part }),
  every: shapeOf<PlanWith<'every'>>({ every: span, of: part, times: 0 }),
  during: shapeOf<PlanWith<'during'>>({ during: span, of: part }),
  sequence: shapeOf<PlanWith<'sequence'>>({ sequence: part }),
  parallel: shapeOf<PlanWith<'parallel'>>({ parallel: part }),
  mix: shapeOf<PlanWith<'mix'>>({ mix: part }),
  swarm: shapeOf<PlanWith<'swarm'>>({ swarm: part, keep: 0 }),
});

export const checker = shapeOf<Checker>({ name: 0, check: 0, watch: 0, misses: 0, readAgain: 0 });

const limit = strictShapeOf<NonNullable<Scenario['liveness']>>({ within: 0 });

/** @param workloads the names of those that the scenario runs */
export function scenarioOf(workloads: readonly string[]): Shape {
  const options = workloadOptionsOf(workloads);
  const variations = shapeOf<Varied>({ settings: 0, workloadOptions: options, rate: 0, concurrency: 0 });
  return shapeOf<Scenario>({
    nodes: 0,
    workload: 0,
    workloadOptions: options,
    concurrency: 0,
    rate: 0,
    duration: 0,
    settle: 0,
    observeEvery: 0,
    rules: 0,
    faults: faultPlan,
    steps: checkedElsewhere,
    costs: checkedElsewhere,
    liveness: limit,
    recoverWithin: 0,
    failover: 0,
    checkCoverage: 0,
    acceptedCrashes: 0,
    leastSuccess: 0,
    checkers: checker,
    settings: 0,
    varied: variations,
  });
}

const scenario: Shape = (value, path) => scenarioOf([Object(value).workload])(value, path);
const test = { name: 0, about: 0, scenario, inDocker: scenario } as const;

export const pattern = shapeOf<FailurePattern>({
  id: 0,
  title: 0,
  source: 0,
  worlds: 0,
  isGenerated: 0,
  contract: checkedElsewhere,
  card: shapeOf<DocumentCard>({
    section: 0,
    symptoms: 0,
    causes: 0,
    detection: 0,
    prevention: 0,
    resolution: 0,
    detectionTime: 0,
    recoveryTime: 0,
  }),
  controls: shapeOf<Control>(test),
  flaws: shapeOf<Flaw>({
    ...test,
    switches: 0,
    expect: 0,
    sabotage: 0,
    signal: shapeOf<Signal>({ name: 0, quote: 0, fires: 0 }),
    documentation: shapeOf<Documentation>({ isBroken: 0, quote: 0, source: 0 }),
  }),
  resolution: shapeOf<Resolution>({
    quote: 0,
    about: 0,
    flaws: 0,
    recoveredAt: 0,
    act: shapeOf<Exclude<Resolution['act'], string>>({ nemesis: 0, options: 0 }),
  }),
  claims: shapeOf<Claim>({ id: 0, quote: 0, measure: 0 }),
});
