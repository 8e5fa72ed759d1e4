/**
 * Rate-limiting algorithms, each for a single key. Times are in seconds.
 *
 * | algorithm | state | weakness |
 * | --- | --- | --- |
 * | token bucket | the token count and its timestamp | |
 * | GCRA (ITU-T I.371) | the theoretical arrival time | |
 * | sliding log | every admission in the last window | memory use |
 * | sliding counter | two counters | assumes that the last window was used evenly |
 * | fixed window | one counter | admits twice the limit around a window boundary |
 */
export const algorithms = ['token-bucket', 'gcra', 'sliding-log', 'sliding-counter', 'fixed-window'] as const;
export type Algorithm = (typeof algorithms)[number];

export interface Limit {
  /** The number of requests still allowed at `now`. */
  left(now: number): number;
  /** Consumes `count` tokens. A negative count returns tokens. */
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
        for (let added = 0; added < count; added++) log.push(now);
        if (count < 0) log.splice(count);
      },
    };
  },
  'sliding-counter'(rate, burst) {
    const length = burst / rate;
    let window = 0;
    let current = 0;
    let previous = 0;
    const advance = (now: number): void => {
      const present = Math.floor(now / length);
      if (present === window) return;
      previous = present === window + 1 ? current : 0;
      [window, current] = [present, 0];
    };
    return {
      left(now) {
        advance(now);
        return burst - current - previous * (1 - (now / length - window));
      },
      use(now, count) {
        advance(now);
        current += count;
      },
    };
  },
  'fixed-window'(rate, burst) {
    let window = 0;
    let used = 0;
    const advance = (now: number): void => {
      const present = Math.floor((now * rate) / burst);
      if (present !== window) [window, used] = [present, 0];
    };
    return {
      left(now) {
        advance(now);
        return burst - used;
      },
      use(now, count) {
        advance(now);
        used += count;
      },
    };
  },
};
