/**
 * Alerts over what limiters count for each user. The document gives M15 no detection line; each signal quotes the line of its table that
 * it watches.
 */
import type { Signal } from '../../../../harness/core/model/target.ts';
import type { History, Json, Nanos, NodeId } from '../../../../harness/core/model/types.ts';
import { field, numberField } from '../../parts/fields.ts';
import { limiters, reference } from '../rate-limit.ts';

const { burst, share } = reference;
/** What limiters may hold of each other's shares. */
const slack = limiters * (share - 1);

/** What all limiters together had counted, when each of them had been seen once more. */
interface Round {
  readonly from: Nanos;
  readonly to: Nanos;
  readonly counts: ReadonlyMap<string, Counts>;
}

interface Counts {
  readonly asked: number;
  readonly admitted: number;
}

/** A limiter that was restarted counts anew, and ends the series. */
function roundsOf({ observations }: History): readonly Round[] {
  const rounds: Round[] = [];
  let seen = new Map<NodeId, { readonly at: Nanos; readonly users: Json }>();
  for (const { at, node, state } of observations) {
    const users = field(state, 'users');
    if (users === null) continue;
    if (seen.has(node)) seen = new Map();
    seen.set(node, { at, users });
    if (seen.size < limiters) continue;
    const looks = [...seen.values()];
    const names = new Set(looks.flatMap((look) => Object.keys(look.users as object)));
    const sum = (name: string, what: string): number =>
      looks.reduce((total, look) => total + numberField(field(look.users, name), what, 0), 0);
    const counts = [...names].map(
      (name) => [name, { asked: sum(name, 'asked'), admitted: sum(name, 'admitted') }] as const,
    );
    const times = looks.map((look) => look.at);
    rounds.push({ from: Math.min(...times), to: Math.max(...times), counts: new Map(counts) });
    seen = new Map();
  }
  return rounds;
}

const nothing: Counts = { asked: 0, admitted: 0 };

/** By how much a user's counts grew from one round to another. */
function grown(before: Round, now: Round, user: string): Counts {
  const [first, last] = [before.counts.get(user) ?? nothing, now.counts.get(user) ?? nothing];
  return { asked: last.asked - first.asked, admitted: last.admitted - first.admitted };
}

/** Somebody was refused who had asked for less than a burst in all the time that counts. */
export const refusedModestUsers: Signal = {
  name: 'refused-modest-users',
  quote: 'False limiting',
  fires(history) {
    const rate = numberField(history.header.variant, 'rate', reference.rate);
    const rounds = roundsOf(history);
    for (const [place, now] of rounds.entries()) {
      const last = rounds[place - 1];
      const first = rounds
        .slice(0, place)
        .findLast((round) => last !== undefined && last.from - round.to >= (burst / rate) * 1e9);
      if (last === undefined || first === undefined) continue;
      for (const user of now.counts.keys()) {
        const [recent, whole] = [grown(last, now, user), grown(first, now, user)];
        if (recent.asked <= recent.admitted || whole.asked < 0 || whole.asked >= burst - slack) continue;
        return {
          at: now.to,
          because: `${user} was refused, and had asked for only ${whole.asked} since ${Math.round(first.to / 1e6)} ms`,
        };
      }
    }
    return undefined;
  },
};

export const admittedTooMany: Signal = {
  name: 'admitted-too-many',
  quote: 'FlowControl',
  fires(history) {
    const rate = numberField(history.header.variant, 'rate', reference.rate);
    const rounds = roundsOf(history);
    for (const [place, now] of rounds.entries()) {
      for (const before of rounds.slice(Math.max(0, place - 3), place)) {
        const most = (rate * (now.to - before.from)) / 1e9 + burst + slack;
        for (const user of now.counts.keys()) {
          const { admitted } = grown(before, now, user);
          if (admitted > most)
            return {
              at: now.to,
              because: `${user} was admitted ${admitted} times, and ${Math.floor(most)} are allowed`,
            };
        }
      }
    }
    return undefined;
  },
};
