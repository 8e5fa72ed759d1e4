/**
 * The algorithms of rate limiting, each for one key; times in seconds.
 *
 * | algorithm | what it remembers | its flaw |
 * | --- | --- | --- |
 * | token bucket | tokens, and when they were counted | |
 * | GCRA (ITU-T I.371) | when the next cell would be due | |
 * | sliding log | each admission of the last window | memory |
 * | sliding counter | two counters | takes the last window for evenly used |
 * | fixed window | one counter | twice the limit around the end of a window |
 */
export const algorithms = ['token-bucket', 'gcra', 'sliding-log', 'sliding-counter', 'fixed-window'] as const;
export type Algorithm = (typeof algorithms)[number];

export interface Limit {
  /** How many more are allowed now. */
  left(now: number): number;
  /** Counts so many as used; less than none gives back. */
  use(now: number, count: number): void;
}

export const createLimit: Readonly<Record<Algorithm, (rate: number, burst: number) => Limit>> = {
  'token-bucket'(rate, burst) {
    let tokens = burst;
    let counted = Number.NEGATIVE_INFINITY;
    const fill = (now: number): number => {
      if (now > counted) tokens = Math.min(burst, tokens + (now - counted) * rate);
      counted = Math.max(counted, now);
      return tokens;
    };
    return {
      left: fill,
      use(now, count) {
        tokens = Math.min(burst, fill(now) - count);
      },
    };
  },
  gcra(rate, burst) {
    let due = Number.NEGATIVE_INFINITY;
    return {
      left: (now) => burst - Math.max(0, due - now) * rate,
      use(now, count) {
        due = Math.max(due, now) + count / rate;
      },
    };
  },
  'sliding-log'(rate, burst) {
    let log: number[] = [];
    return {
      left(now) {
        log = log.filter((at) => at > now - burst / rate);
        return burst - log.length;
      },
      use(now, count) {
        for (let one = 0; one < count; one++) log.push(now);
        if (count < 0) log.splice(count);
      },
    };
  },
  'sliding-counter'(rate, burst) {
    const length = burst / rate;
    let window = 0;
    let current = 0;
    let previous = 0;
    const turn = (now: number): void => {
      const present = Math.floor(now / length);
      if (present === window) return;
      previous = present === window + 1 ? current : 0;
      [window, current] = [present, 0];
    };
    return {
      left(now) {
        turn(now);
        return burst - current - previous * (1 - (now / length - window));
      },
      use(now, count) {
        turn(now);
        current += count;
      },
    };
  },
  'fixed-window'(rate, burst) {
    let window = 0;
    let used = 0;
    const turn = (now: number): void => {
      const present = Math.floor((now * rate) / burst);
      if (present !== window) [window, used] = [present, 0];
    };
    return {
      left(now) {
        turn(now);
        return burst - used;
      },
      use(now, count) {
        turn(now);
        used += count;
      },
    };
  },
};
