import { describe, expect, it } from 'vitest';
import { createLeaderDetector } from './leader-detection.ts';

const ms = 1_000_000;

describe('the leader, inferred from traffic,', () => {
  /** Each pair of nodes exchanges a request and a response, 1 ms after the previous pair. */
  const exchange = (count: number, pairs: readonly (readonly [number, number])[], rounds = 5) => {
    const detector = createLeaderDetector(count);
    let at = 0;
    for (let round = 0; round < rounds; round++) {
      for (const [a, b] of pairs) {
        at += ms;
        detector.delivered(a, b, at);
        detector.delivered(b, a, at);
      }
    }
    return { detector, at };
  };

  it('is the center of a star', () => {
    const { detector, at } = exchange(4, [
      [2, 0],
      [2, 1],
      [2, 3],
    ]);
    expect(detector.leader(at)).toBe(2);
  });

  it.each([
    [
      'all nodes talk to each other',
      3,
      [
        [0, 1],
        [1, 2],
        [2, 0],
      ],
    ],
    ['there are only two nodes', 2, [[0, 1]]],
    ['only two of three nodes talk', 3, [[0, 1]]],
    ['there are no messages', 3, []],
  ] as const)('is unknown if %s', (_why, count, pairs) => {
    const { detector, at } = exchange(count, pairs);
    expect(detector.leader(at)).toBeUndefined();
  });

  it('is the successor if a former leader that still has a follower is left out', () => {
    const { detector, at } = exchange(5, [
      [0, 1],
      [2, 3],
      [2, 4],
    ]);
    expect(detector.leader(at)).toBeUndefined();
    expect(detector.leader(at, 0, 0)).toBe(2);
  });

  it('ignores messages older than a second or than `since`', () => {
    const pairs = [
      [0, 1],
      [0, 2],
    ] as const;
    const { detector, at } = exchange(3, pairs);
    expect(detector.leader(at, at)).toBeUndefined();
    expect(detector.leader(at + 1001 * ms)).toBeUndefined();
  });
});
