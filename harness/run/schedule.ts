/**
 * Draws a fault schedule from a fault plan and a seed. A schedule is plain data, so it can be stored in the history's header,
 * replayed and shrunk.
 *
 * Each part of the plan has its own random stream, so adding or removing a part does not move the other parts' faults.
 */
import { sum } from 'es-toolkit';
import type { FaultPlan, FaultRule, Span } from '../core/model/target.ts';
import type { Nanos, ScheduledFault } from '../core/model/types.ts';

/** A splittable stream of numbers in [0, 1). */
export interface Draws {
  unit(): number;
  split(label: string): Draws;
}

/**
 * The faults that start before `duration`, sorted by time. A fault that would last longer is cut short.
 *
 * @param overtime the end of the run does not cut a fault shorter than this, for a load that lasts until its faults have ended
 */
export function drawSchedule(
  plans: readonly FaultPlan[],
  duration: Nanos,
  random: Draws,
  overtime: Nanos = 0,
): ScheduledFault[] {
  const faults: ScheduledFault[] = [];
  plans.forEach((plan, index) => {
    const whole = { from: 0, to: duration, runDuration: duration, overtime, faults };
    draw(plan, { ...whole, random: random.split(`rule:${index}`) });
  });
  return faults.sort((a, b) => a.at - b.at);
}

/** The interval to fill, and the list that the faults are added to. */
interface Window {
  readonly from: Nanos;
  readonly to: Nanos;
  /** The duration of the whole run. */
  readonly runDuration: Nanos;
  readonly overtime: Nanos;
  readonly random: Draws;
  readonly faults: ScheduledFault[];
}

/** Guards against a mistake such as a repeated fault with zero duration and zero gap. */
const maxFaults = 10_000;

/** Draws the plan's faults and returns when the last one ends. */
function draw(plan: FaultPlan, window: Window): Nanos {
  const { from, to, random } = window;
  if (from >= to || window.faults.length >= maxFaults) return from;
  if ('nemesis' in plan) return drawRule(plan, window);
  const part = (of: FaultPlan, label: string, begin: Nanos, end = to): Nanos =>
    draw(of, { ...window, from: begin, to: Math.min(end, to), random: random.split(label) });
  if ('at' in plan) return part(plan.of, 'at', from + length(plan.at, window));
  if ('during' in plan) {
    const [begin, end] = plan.during.map((span) => from + length(span, window)) as [Nanos, Nanos];
    return part(plan.of, 'during', begin, end);
  }
  if ('every' in plan) {
    let [begin, endsAt] = [from, from];
    for (let time = 0; begin < to && time < (plan.times ?? maxFaults); time++) {
      endsAt = part(plan.of, `time:${time}`, begin);
      // Always advance, even if the plan takes no time.
      begin = Math.max(begin + Math.max(1, length(plan.every, window)), endsAt);
    }
    return endsAt;
  }
  if ('sequence' in plan) {
    return plan.sequence.reduce((begin, of, index) => part(of, `part:${index}`, begin), from);
  }
  if ('parallel' in plan) {
    return plan.parallel.reduce((endsAt, of, index) => Math.max(endsAt, part(of, `part:${index}`, from)), from);
  }
  if ('mix' in plan) {
    const index = byWeight(
      plan.mix.map(([weight]) => weight),
      random,
    );
    const chosen = plan.mix[index];
    return chosen === undefined ? from : part(chosen[1], `part:${index}`, from);
  }
  const kept = plan.swarm.map(() => random.unit() < (plan.keep ?? 0.5));
  return plan.swarm.reduce(
    (endsAt, of, index) => (kept[index] ? Math.max(endsAt, part(of, `part:${index}`, from)) : endsAt),
    from,
  );
}

function drawRule(rule: FaultRule, window: Window): Nanos {
  const { from, to, faults } = window;
  const { nemesis, options = {}, gap } = rule;
  const times = rule.times ?? (gap === undefined ? 1 : Number.POSITIVE_INFINITY);
  let at = from + (rule.first === undefined ? 0 : length(rule.first, window));
  let endsAt = from;
  for (let time = 0; at < to && time < times && faults.length < maxFaults; time++) {
    const left = Math.max(to - at, to === window.runDuration ? window.overtime : 0);
    const lasts = Math.min(length(rule.lasts, window), left);
    faults.push({ nemesis, options, at, lasts });
    endsAt = at + lasts;
    // Always advance, even with zero duration and zero gap.
    at += Math.max(1, lasts + (gap === undefined ? 0 : length(gap, window)));
  }
  return endsAt;
}

function length(span: Span, { random, runDuration }: Window): Nanos {
  if (typeof span === 'number') return Math.floor(span);
  const [min, max] = 'share' in span ? [span.share[0] * runDuration, span.share[1] * runDuration] : span;
  return Math.floor(min + random.unit() * (max - min));
}

function byWeight(weights: readonly number[], random: Draws): number {
  let left = random.unit() * sum(weights);
  for (let index = 0; index < weights.length - 1; index++) {
    left -= weights[index] as number;
    if (left < 0) return index;
  }
  return weights.length - 1;
}
