/** Alerts based on the limiters' per-user counters. */
import { formatDuration } from '#harness/core/measure/format';
import type { History, Json, Nanos, NodeId } from '#harness/core/model/types';
import type { Signal } from '#targets/catalogue/flaws';
import { field, numberField } from '../../parts/fields.ts';
import { limiters, reference } from '../rate-limit.ts';

const { burst, share } = reference;
/** The number of tokens that limiters may hold in unused shares. */
const slack = limiters * (share - 1);

/** The counts summed over one observation of every limiter. */
interface Observation {
  readonly from: Nanos;
  readonly to: Nanos;
  readonly counts: ReadonlyMap<string, Counts>;
}

interface Counts {
  readonly asked: number;
  readonly admitted: number;
}

/** A restart resets a limiter's counters, which ends the series. */
function roundsOf({ observations }: History): readonly Observation[] {
  const rounds: Observation[] = [];
  let seen = new Map<NodeId, { readonly at: Nanos; readonly users: Json }>();
  for (const { at, node, state } of observations) {
    const users = field(state, 'users');
    if (users === null) continue;
    if (seen.has(node)) seen = new Map();
    seen.set(node, { at, users });
    if (seen.size < limiters) continue;
    const observed = [...seen.values()];
    const names = new Set(observed.flatMap((observation) => Object.keys(observation.users as object)));
    const sum = (name: string, what: string): number =>
      observed.reduce((total, observation) => total + numberField(field(observation.users, name), what, 0), 0);
    const counts = [...names].map(
      (name) => [name, { asked: sum(name, 'asked'), admitted: sum(name, 'admitted') }] as const,
    );
    const times = observed.map((observation) => observation.at);
    rounds.push({ from: Math.min(...times), to: Math.max(...times), counts: new Map(counts) });
    seen = new Map();
  }
  return rounds;
}

const noCounts: Counts = { asked: 0, admitted: 0 };

/** The increase in a user's counts between two rounds. */
function increase(before: Observation, now: Observation, user: string): Counts {
  const [first, last] = [before.counts.get(user) ?? noCounts, now.counts.get(user) ?? noCounts];
  return { asked: last.asked - first.asked, admitted: last.admitted - first.admitted };
}

/** Fires if a user is rejected after making fewer requests than the burst size in a full refill period. */
export const refusedModestUsers: Signal = {
  name: 'refused-modest-users',
  quote: 'A user below the limit is rejected',
  fires(history) {
    const rate = numberField(history.header.variant, 'rate', reference.rate);
    const rounds = roundsOf(history);
    for (const [index, now] of rounds.entries()) {
      const last = rounds[index - 1];
      const first = rounds
        .slice(0, index)
        .findLast((round) => last !== undefined && last.from - round.to >= (burst / rate) * 1e9);
      if (last === undefined || first === undefined) continue;
      for (const user of now.counts.keys()) {
        const [recent, whole] = [increase(last, now, user), increase(first, now, user)];
        if (recent.asked <= recent.admitted || whole.asked < 0 || whole.asked >= burst - slack) continue;
        return {
          at: now.to,
          because: `${user} was rejected after only ${whole.asked} requests since ${formatDuration(first.to)}`,
        };
      }
    }
    return undefined;
  },
};

export const admittedTooMany: Signal = {
  name: 'admitted-too-many',
  quote: 'A user is admitted more often than the limit allows',
  fires(history) {
    const rate = numberField(history.header.variant, 'rate', reference.rate);
    const rounds = roundsOf(history);
    for (const [index, now] of rounds.entries()) {
      for (const before of rounds.slice(Math.max(0, index - 3), index)) {
        const limit = (rate * (now.to - before.from)) / 1e9 + burst + slack;
        for (const user of now.counts.keys()) {
          const { admitted } = increase(before, now, user);
          if (admitted > limit)
            return {
              at: now.to,
              because: `${user} was admitted ${admitted} times (limit: ${Math.floor(limit)})`,
            };
        }
      }
    }
    return undefined;
  },
};
