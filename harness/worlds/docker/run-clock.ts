/** The clock of a container run. It starts when all nodes are ready, and wakes the run whenever something happens. */
import type { Nanos } from '../../core/model/types.ts';
import type { AgentLink } from './agent-link.ts';
import { createTimerQueue } from './timer-queue.ts';

export interface RunClock {
  /** 0 until the run begins. */
  now(): Nanos;
  /** @param engineOffset see `measureEngineOffset` */
  begin(engineOffset: bigint): void;
  /** Converts this process's monotonic time to run time. Times during startup become 0. */
  sinceBegin(monotonic: bigint): Nanos;
  /** The same for a time that a container has read. An engine in a virtual machine has a clock of its own. */
  fromEngine(monotonic: bigint): Nanos;
  at(time: Nanos, action: () => void): void;
  /** Wakes `until` so that it rechecks its condition. */
  act(): void;
  /** Resolves when `finished` returns true or the run is over. */
  until(finished: () => boolean): Promise<void>;
  isOver(): boolean;
  end(): void;
}

/** Clients of real systems do not call `act`, so the condition is also polled. */
const pollIntervalMs = 5;
const offsetSamples = 10;

export function createRunClock(): RunClock {
  let zero: bigint | undefined;
  let offset = 0n;
  let isOver = false;
  let wake: (() => void) | undefined;
  const now = (): Nanos => (zero === undefined ? 0 : Number(process.hrtime.bigint() - zero));
  const sinceBegin = (monotonic: bigint): Nanos =>
    zero === undefined || monotonic < zero ? 0 : Number(monotonic - zero);
  const act = (): void => wake?.();
  const timers = createTimerQueue(now);
  return {
    now,
    act,
    begin(engineOffset) {
      offset = engineOffset;
      zero = process.hrtime.bigint();
    },
    sinceBegin,
    fromEngine: (monotonic) => sinceBegin(monotonic + offset),
    at: (time, action) =>
      timers.at(time, () => {
        action();
        act();
      }),
    until: (finished) =>
      new Promise((resolve) => {
        const poll = setInterval(act, pollIntervalMs);
        wake = () => {
          if (!isOver && !finished()) return;
          clearInterval(poll);
          wake = undefined;
          resolve();
        };
        wake();
      }),
    isOver: () => isOver,
    end() {
      isOver = true;
      timers.clear();
      act();
    },
  };
}

/** Returns this process's monotonic time minus the engine's. Each round trip to the agent narrows the range in which it lies. */
export async function measureEngineOffset(agent: Pick<AgentLink, 'ask'>): Promise<bigint> {
  let [low, high] = [Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY];
  for (let sample = 0; sample < offsetSamples; sample++) {
    const before = Number(process.hrtime.bigint());
    const { now = 0 } = await agent.ask({ do: 'time' });
    low = Math.max(low, before - now);
    high = Math.min(high, Number(process.hrtime.bigint()) - now);
  }
  const isSameClock = low <= 0 && high >= 0;
  return isSameClock ? 0n : BigInt(Math.round((low + high) / 2));
}
