import { describe, expect, it } from 'vitest';
import { createHub } from './leader-detection.ts';

const ms = 1_000_000;

describe('who leads, as the traffic shows it', () => {
  /** Messages of one millisecond each, there and back. */
  const heard = (count: number, pairs: readonly (readonly [number, number])[], rounds = 5) => {
    const hub = createHub(count);
    let at = 0;
    for (let round = 0; round < rounds; round++) {
      for (const [one, other] of pairs) {
        at += ms;
        hub.arrived(one, other, at);
        hub.arrived(other, one, at);
      }
    }
    return { hub, at };
  };

  it('is the node that talks with all others, while these talk with nobody else', () => {
    const { hub, at } = heard(4, [
      [2, 0],
      [2, 1],
      [2, 3],
    ]);
    expect(hub.at(at)).toBe(2);
  });

  it.each([
    [
      'everybody talks with everybody',
      3,
      [
        [0, 1],
        [1, 2],
        [2, 0],
      ],
    ],
    ['there are only two', 2, [[0, 1]]],
    ['two talk with each other, and a third with nobody', 3, [[0, 1]]],
    ['nobody says anything', 3, []],
  ] as const)('cannot be told where %s', (_why, count, pairs) => {
    const { hub, at } = heard(count, pairs);
    expect(hub.at(at)).toBeUndefined();
  });

  it('is forgotten after a second, and not counted before the time that is asked for', () => {
    const pairs = [
      [0, 1],
      [0, 2],
    ] as const;
    const { hub, at } = heard(3, pairs);
    expect(hub.at(at, at)).toBeUndefined();
    expect(hub.at(at + 1001 * ms)).toBeUndefined();
  });
});
