import { expect, test } from 'vitest';
import { historyOf, leads } from '#checkers/lib/history.fixture';
import type { StepControls } from '#harness/core/model/steps';
import { followLeaders } from './leaders.ts';

/** n1 has led term 2. Returns what the history gains while steps wait for these nodes, which claim this term. */
async function recordedFor(term: number, nodes = ['n2']): Promise<unknown[]> {
  const observations = [{ at: 0, node: 'n1', state: {}, metrics: {}, leads: { term: 2 } }];
  const recorded: unknown[] = [];
  const leaders = followLeaders({
    cluster: { inspect: async () => ({ leads: { term } }) },
    soFar: () => historyOf({ observations }),
    now: () => 0,
    sleep: () => new Promise(() => {}),
    observe: (node: string, state: object) => recorded.push({ node, ...state }),
  } as unknown as StepControls);
  for (const node of nodes) {
    const leader = leaders.awaitAmong([node], 1);
    leaders.suspect(node);
    expect(await leader).toBe(node);
  }
  return recorded;
}

test('a new leader that a step has waited for is in the history, where a second one of its term is a split brain', async () => {
  expect(await recordedFor(3)).toEqual(Array(2).fill({ node: 'n2', leads: { term: 3 } }));
});

test('a term that lags behind is not', async () => {
  expect(await recordedFor(2)).toEqual([]);
});

test('a second leader is, if the first showed that term at once', async () => {
  expect(await recordedFor(3, ['n2', 'n3'])).toContainEqual({ node: 'n3', leads: { term: 3 } });
});

test('a second claim to a term is returned once, and stands until its node shows another term', () => {
  const observations = [leads('n1', 2, 0), leads('n1', 2, 1), leads('n2', 2, 2)];
  const leaders = followLeaders({ soFar: () => historyOf({ observations }) } as unknown as StepControls);
  expect(leaders.takeSecondClaim(['n1', 'n3'])).toBeUndefined();
  const claim = leaders.takeSecondClaim(['n2']);
  expect([claim?.since, claim?.stands()]).toEqual([leads('n2', 2, 2).at, true]);
  observations.push(leads('n2', 2, 3));
  expect(leaders.takeSecondClaim(['n2'])).toBeUndefined();
  observations.push(leads('n2', 3, 4));
  expect(claim?.stands()).toBe(false);
});
