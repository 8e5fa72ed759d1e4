import { describe, expect, test } from 'vitest';
import { inLanes, inLanesByWeight } from './lanes.ts';

const kindOf = (item: string): string => item.charAt(0);

/** The order in which the items start. */
async function startOrder(items: readonly string[], lanes: number): Promise<string[]> {
  const order: string[] = [];
  await inLanes(items, lanes, kindOf, async (item) => {
    order.push(item);
    await Promise.resolve();
  });
  return order;
}

describe('inLanes', () => {
  test('each lane stays with a kind until that kind is done', async () => {
    expect(await startOrder(['a1', 'a2', 'a3', 'b1', 'b2', 'c1'], 2)).toEqual(['a1', 'b1', 'a2', 'b2', 'a3', 'c1']);
  });

  test('one lane takes everything in its order', async () => {
    expect(await startOrder(['a1', 'a2', 'b1'], 1)).toEqual(['a1', 'a2', 'b1']);
  });

  test('a lane without a kind of its own helps the others', async () => {
    expect(await startOrder(['a1', 'a2', 'a3'], 2)).toEqual(['a1', 'a2', 'a3']);
  });

  test('after an error no item starts, and the error is thrown', async () => {
    const order: string[] = [];
    const work = async (item: string): Promise<void> => {
      order.push(item);
      if (item === 'a1') throw new Error('a1 broke');
    };
    await expect(inLanes(['a1', 'a2', 'a3'], 1, kindOf, work)).rejects.toThrow('a1 broke');
    expect(order).toEqual(['a1']);
  });
});

test('heavy items never run concurrently, and light ones run alongside', async () => {
  const running = new Set<string>();
  const seen: string[] = [];
  await inLanesByWeight(
    ['l1', 'h1', 'h2', 'h3'],
    2,
    (item) => kindOf(item) === 'h',
    async (item) => {
      seen.push([...running.add(item)].join(' '));
      await Promise.resolve();
      running.delete(item);
    },
  );
  expect(seen).toEqual(['h1', 'h1 l1', 'h2', 'h3']);
});
