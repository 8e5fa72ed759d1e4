/** Runs a guard on a virtual clock, with calls that overlap, and records its history. Times are in milliseconds. */
import { type Draft, fail, ok } from '#checkers/lib/history.fixture';
import type { JsonObject, NodeEvent } from '#harness/core/model/types';
import type { Random } from '#harness/core/util/random';
import { countWhile } from '#harness/core/util/sorted';
import { createNames } from '../dependency/keys.ts';
import { delayOf, type Parts, request, stubFault } from './model.fixture.ts';

/** A call that has arrived at the guard. */
export interface Arrived {
  /** Sends a request, whose answer takes `latency`. */
  ask(answer: JsonObject, latency: number, then: () => void): void;
  end(isOk: boolean): void;
}

export interface Timeline {
  now(): number;
  after(delay: number, act: () => void): void;
  call(at: number, guard: (call: Arrived) => void): void;
  run(): Parts;
}

/** @param transit the longest time that each message takes */
export function createTimeline(random: Random, transit: number, passesKeys = true): Timeline {
  const operations: Draft[] = [];
  const events: NodeEvent[] = [];
  const latestFirst: { readonly at: number; act(): void }[] = [];
  const newKey = createNames('key');
  let now = 0;
  const after: Timeline['after'] = (delay, act) => {
    const at = now + delay;
    latestFirst.splice(
      countWhile(latestFirst, (other) => other.at > at),
      0,
      { at, act },
    );
  };
  const hop = (): number => random.unit() + delayOf(random, transit);
  return {
    now: () => now,
    after,
    call(at, guard) {
      const key = newKey();
      const ask: Arrived['ask'] = (answer, latency, then) => {
        const from = now + hop();
        events.push(...request(passesKeys ? key : '', from, from + latency, answer));
        after(from - now + latency + hop(), then);
      };
      const end: Arrived['end'] = (isOk) => {
        const to = now + hop();
        operations.push(isOk ? ok('call', null, null, at, to, { key }) : fail('call', null, at, to, { key }));
      };
      after(at - now + hop(), () => guard({ ask, end }));
    },
    run() {
      for (let next = latestFirst.pop(); next !== undefined; next = latestFirst.pop()) {
        now = next.at;
        next.act();
      }
      return { operations, events, faults: [stubFault(0, now)], endedAt: now + transit + 1 };
    },
  };
}
