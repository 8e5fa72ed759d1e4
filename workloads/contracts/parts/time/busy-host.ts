/**
 * The rule for time on a busy host, for all contracts. A stall allows for a delay only near it, and in proportion to its length.
 *
 * - A breach that no stall can explain fails.
 * - A breach that a stall can explain is undecided, and is tried again: a sequence by `sequences/search.ts`, and any other run by
 *   the suite. If that does not settle it, the result is inconclusive.
 */
import { stallsOf } from '#checkers/lib/stalls';
import type { Interval } from '#harness/core/measure/phases';
import { milliseconds, seconds } from '#harness/core/model/define';
import { hostStallNote } from '#harness/core/model/steps';
import type { History, Json, Nanos, NodeEvent } from '#harness/core/model/types';
import { type Checker, unknown, type Verdict } from '#harness/core/model/verdict';
import { countWhile, maxOf } from '#harness/core/util/sorted';
import { remembered } from '../remembered.ts';

/** The note that records that a process has just resumed, after a pause in a generated sequence. Data: nanoseconds. */
export const resumedNote = 'process-resumed';

/** Shorter stalls of the controller are not recorded. */
const leastNoise = milliseconds(50);
/** The controller sees only its own stalls. A request also waits for the service and the engine's proxy, on the same host. */
const stalledProcesses = 3;

/** A stall delays what happens this long before or after it. */
export const stallReach = seconds(1);

/** A host is busy if it has this many stalls within `reach`. The longest may then also have hit the service at another moment. */
export const busy = { stalls: 8, reach: seconds(10) };

/** How much longer something may have taken in this interval because the host was busy, or a node was stalled on purpose. */
export function noiseOf(history: History, interval: Interval): Nanos {
  const stall = longestStallNear(history, interval);
  return history.header.world === 'sim' ? stall : leastNoise + stalledProcesses * stall;
}

/** The same for a timer of the service, which waits for one process only. */
export function timerNoiseOf(history: History, interval: Interval): Nanos {
  const stall = longestStallNear(history, interval);
  return history.header.world === 'sim' ? stall : leastNoise + stall;
}

export const explainedByStall = (rule: string, summary: string, details?: Json): Verdict => ({
  ...unknown(rule, summary, details),
  mayBeStall: true,
});

/** A rule allows for the recorded stalls with `noiseOf`. Its pass must also hold without them, and its failure with worse ones. */
export const onBusyHost = (rule: Checker): Checker => ({
  ...rule,
  check(history) {
    const verdict = rule.check(history);
    if (history.header.world === 'sim' || !history.events.some(isHostStall)) return verdict;
    const hasFailed = verdict.valid === 'invalid';
    const opposite = hasFailed ? withWorstStalls(history) : withoutStalls(history);
    const second = rule.check(opposite);
    if (hasFailed === (second.valid === 'invalid')) return verdict;
    const { summary, details } = hasFailed ? verdict : second;
    return explainedByStall(rule.name, `${summary} A busy host could explain that`, details);
  },
});

export const isHostStall = ({ kind, name }: NodeEvent): boolean => kind === 'note' && name === hostStallNote;

const withoutStalls = remembered(
  (history: History): History => ({ ...history, events: history.events.filter((event) => !isHostStall(event)) }),
);

/** Repeats the longest stall of each busy period throughout that period. */
const withWorstStalls = remembered((history: History): History => {
  const stalls = history.events.filter(isHostStall);
  const stallsBefore = (time: Nanos): number => countWhile(stalls, ({ at }) => at < time);
  const added: NodeEvent[] = [];
  for (let at = 0; at <= history.endedAt; at += stallReach) {
    const around = stalls.slice(stallsBefore(at - busy.reach), stallsBefore(at + busy.reach));
    const [first] = around;
    if (first === undefined || around.length < busy.stalls) continue;
    added.push({ ...first, at, data: maxOf(around.map(({ data }) => Number(data))) });
  }
  return { ...history, events: [...history.events, ...added].sort((a, b) => a.at - b.at) };
});

function longestStallNear(history: History, { from, to }: Interval): Nanos {
  const { byStart, longest } = allStallsOf(history);
  const first = countWhile(byStart, (stall) => stall.from < from - stallReach - longest);
  const end = countWhile(byStart, (stall) => stall.from <= to + stallReach);
  return longestOf(byStart.slice(first, end).filter((stall) => stall.to >= from - stallReach));
}

interface Stalls {
  readonly byStart: readonly Interval[];
  readonly longest: Nanos;
}

const allStallsOf = remembered((history: History): Stalls => {
  const noted = history.events
    .filter((event) => isHostStall(event) || event.name === resumedNote)
    .map(({ at, data }) => ({ from: at - Number(data), to: at }));
  const all = [...noted, ...stallsOf(history)];
  return { byStart: all.toSorted((a, b) => a.from - b.from), longest: longestOf(all) };
});

const longestOf = (stalls: readonly Interval[]): Nanos =>
  stalls.reduce((most, { from, to }) => Math.max(most, to - from), 0);
