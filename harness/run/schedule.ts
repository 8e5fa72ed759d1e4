/**
 * From fault plan and a seed to faults with a time and a length: data, so that a schedule can be stored in the history's
 * header, replayed and shrunk.
 *
 * Each part draws from a stream of its own, so a part that is added or removed does not move the faults
 * of the others.
 */
import type { FaultPlan, FaultRule, Span } from '../core/model/target.ts';
import type { Nanos, ScheduledFault } from '../core/model/types.ts';

/** What a schedule is drawn from: a stream of numbers in [0, 1) that splits. */
export interface Draws {
  unit(): number;
  split(label: string): Draws;
}

/** All faults that begin before `duration`, by time; one that would outlast it is cut short. */
export function drawSchedule(plans: readonly FaultPlan[], duration: Nanos, random: Draws): ScheduledFault[] {
  const faults: ScheduledFault[] = [];
  plans.forEach((plan, index) => {
    draw(plan, { from: 0, to: duration, whole: duration, random: random.split(`rule:${index}`), faults });
  });
  return faults.sort((a, b) => a.at - b.at);
}

/** A stretch of time to fill, and where the faults go. */
interface Sky {
  readonly from: Nanos;
  readonly to: Nanos;
  /** The length of the run. */
  readonly whole: Nanos;
  readonly random: Draws;
  readonly faults: ScheduledFault[];
}

/** More would be no fault plan but a mistake, such as a gap of nothing after a fault of nothing. */
const mostFaults = 10_000;

/** Draws all of it, and returns when it is over. */
function draw(plan: FaultPlan, sky: Sky): Nanos {
  const { from, to, random } = sky;
  if (from >= to || sky.faults.length >= mostFaults) return from;
  if ('nemesis' in plan) return drawRule(plan, sky);
  const part = (of: FaultPlan, label: string, begin: Nanos, end = to): Nanos =>
    draw(of, { ...sky, from: begin, to: Math.min(end, to), random: random.split(label) });
  if ('at' in plan) return part(plan.of, 'at', from + length(plan.at, sky));
  if ('during' in plan) {
    const [begin, end] = plan.during.map((span) => from + length(span, sky)) as [Nanos, Nanos];
    return part(plan.of, 'during', begin, end);
  }
  if ('every' in plan) {
    let [begin, over] = [from, from];
    for (let time = 0; begin < to && time < (plan.times ?? mostFaults); time++) {
      over = part(plan.of, `time:${time}`, begin);
      // What takes no time must not hold the clock.
      begin = Math.max(begin + Math.max(1, length(plan.every, sky)), over);
    }
    return over;
  }
  if ('sequence' in plan) {
    return plan.sequence.reduce((begin, of, place) => part(of, `part:${place}`, begin), from);
  }
  if ('parallel' in plan) {
    return plan.parallel.reduce((over, of, place) => Math.max(over, part(of, `part:${place}`, from)), from);
  }
  if ('mix' in plan) {
    const place = byWeight(
      plan.mix.map(([weight]) => weight),
      random,
    );
    const chosen = plan.mix[place];
    return chosen === undefined ? from : part(chosen[1], `part:${place}`, from);
  }
  const kept = plan.swarm.map(() => random.unit() < (plan.keep ?? 0.5));
  return plan.swarm.reduce(
    (over, of, place) => (kept[place] ? Math.max(over, part(of, `part:${place}`, from)) : over),
    from,
  );
}

function drawRule(rule: FaultRule, sky: Sky): Nanos {
  const { from, to, faults } = sky;
  const { nemesis, options = {}, gap } = rule;
  const times = rule.times ?? (gap === undefined ? 1 : Number.POSITIVE_INFINITY);
  let at = from + (rule.first === undefined ? 0 : length(rule.first, sky));
  let over = from;
  for (let time = 0; at < to && time < times && faults.length < mostFaults; time++) {
    const lasts = Math.min(length(rule.lasts, sky), to - at);
    faults.push({ nemesis, options, at, lasts });
    over = at + lasts;
    // A rule of no length and no gap would never get anywhere.
    at += Math.max(1, lasts + (gap === undefined ? 0 : length(gap, sky)));
  }
  return over;
}

function length(span: Span, { random, whole }: Sky): Nanos {
  if (typeof span === 'number') return Math.floor(span);
  const [min, max] = 'share' in span ? [span.share[0] * whole, span.share[1] * whole] : span;
  return Math.floor(min + random.unit() * (max - min));
}

function byWeight(weights: readonly number[], random: Draws): number {
  let left = random.unit() * weights.reduce((sum, weight) => sum + weight, 0);
  for (let place = 0; place < weights.length - 1; place++) {
    left -= weights[place] as number;
    if (left < 0) return place;
  }
  return weights.length - 1;
}
