/**
 * Which node leads, told by the messages between nodes alone: whoever replicates a log talks with everybody, and the others
 * talk with nobody else.
 *
 * Only what arrives counts, so that a leader who is cut off is none, though it goes on talking.
 */
import type { Nanos } from '../core/model/types.ts';

export interface Hub {
  /** A message between two places of the cluster has arrived. */
  arrived(from: number, to: number, at: Nanos): void;
  /** The place of whoever leads, by the messages since then; undefined where nobody does, or where it cannot be told. */
  at(now: Nanos, since?: Nanos): number | undefined;
}

/** So far back messages count: in a second every leader says something to everybody. */
const memory: Nanos = 1_000_000_000;
/** Of these, so great a share has the leader at one end. An election is a few messages more. */
const share = 0.85;
const fewest = 6;

export function createHub(count: number): Hub {
  let messages: { readonly from: number; readonly to: number; readonly at: Nanos }[] = [];
  const forget = (now: Nanos): void => {
    messages = messages.filter(({ at }) => at > now - memory);
  };
  let forgotten = 0;
  return {
    arrived(from, to, at) {
      messages.push({ from, to, at });
      if (at < forgotten + memory) return;
      forgotten = at;
      forget(at);
    },
    at(now, since = now - memory) {
      forget(now);
      const heard = messages.filter(({ at }) => at >= since);
      // Of two nodes each is at one end of every message.
      if (count < 3 || heard.length < fewest) return undefined;
      const ends = new Array<number>(count).fill(0);
      for (const { from, to } of heard) for (const end of [from, to]) ends[end] = (ends[end] as number) + 1;
      const most = Math.max(...ends);
      const talking = ends.filter((messages) => messages > 0).length;
      return talking >= 3 && most >= share * heard.length ? ends.indexOf(most) : undefined;
    },
  };
}
