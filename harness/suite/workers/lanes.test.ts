import { describe, expect, test } from 'vitest';
import { inLanes, inLanesByWeight } from './lanes.ts';

const kindOf = (piece: string): string => piece.charAt(0);

/** In which order they begin. */
async function begun(pieces: readonly string[], lanes: number): Promise<string[]> {
  const order: string[] = [];
  await inLanes(pieces, lanes, kindOf, async (piece) => {
    order.push(piece);
    await Promise.resolve();
  });
  return order;
}

describe('inLanes', () => {
  test('each lane stays with a kind until nothing of it is left', async () => {
    expect(await begun(['a1', 'a2', 'a3', 'b1', 'b2', 'c1'], 2)).toEqual(['a1', 'b1', 'a2', 'b2', 'a3', 'c1']);
  });

  test('one lane takes everything in its order', async () => {
    expect(await begun(['a1', 'a2', 'b1'], 1)).toEqual(['a1', 'a2', 'b1']);
  });

  test('who has nothing of its own helps the others', async () => {
    expect(await begun(['a1', 'a2', 'a3'], 2)).toEqual(['a1', 'a2', 'a3']);
  });

  test('after an error nothing more begins, and it is thrown', async () => {
    const order: string[] = [];
    const work = async (piece: string): Promise<void> => {
      order.push(piece);
      if (piece === 'a1') throw new Error('a1 broke');
    };
    await expect(inLanes(['a1', 'a2', 'a3'], 1, kindOf, work)).rejects.toThrow('a1 broke');
    expect(order).toEqual(['a1']);
  });
});

test('heavy pieces are never under way together, and light ones are done beside them', async () => {
  const running = new Set<string>();
  const seen: string[] = [];
  await inLanesByWeight(
    ['l1', 'h1', 'h2', 'h3'],
    2,
    (piece) => kindOf(piece) === 'h',
    async (piece) => {
      seen.push([...running.add(piece)].join(' '));
      await Promise.resolve();
      running.delete(piece);
    },
  );
  expect(seen).toEqual(['h1', 'h1 l1', 'h2', 'h3']);
});
