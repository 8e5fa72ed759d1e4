import { describe, expect, test } from 'vitest';
import { convergence } from '../../checkers/consistency/convergence.ts';
import { historyOf, ok } from '../../checkers/lib/history.fixture.ts';
import type { Completion, Invocation, Json, JsonObject, Operation } from '../../harness/core/model/types.ts';
import { kafka } from '../kafka.ts';
import { agreedReads } from './agreed-reads.ts';
import { type Driven, drive, planOf } from './drive.fixture.ts';

const read = (output: Json): Completion => ({ type: 'ok', output });

describe('the final reads of an eventually consistent workload', () => {
  const nodes = planOf().nodes;
  /** Runs the reads after 1 and 2 were acknowledged. `answer` gets the time in seconds. */
  const asked = (answer: (invocation: Invocation, seconds: number) => Completion, options: JsonObject = {}) => {
    const operations: Operation[] = [
      ...historyOf({ operations: [ok('add', 1, null, 0, 1), ok('add', 2, null, 2, 3)] }).operations,
    ];
    const plan = { ...planOf(options), soFar: () => historyOf({ operations }) };
    return drive(agreedReads(plan, convergence()), {
      count: 500,
      answer(invocation, index, at) {
        const completion = answer(invocation, at / 1e9);
        const { action, input, node = '' } = invocation;
        const times = { calledAt: 1e7 + index, returnedAt: 1e7 + index + 1 };
        operations.push({
          index: operations.length,
          process: 0,
          action,
          input,
          node,
          phase: 'final',
          completion,
          ...times,
        });
        return completion;
      },
    });
  };
  const end = (driven: readonly Driven[]): number => (driven.at(-1)?.at ?? 0) / 1e9;

  test('end once all nodes have returned all values, in any order, for a second', () => {
    const driven = asked(({ node }) => read(node === nodes[0] ? [1, 2] : [2, 1]));
    expect(end(driven)).toBeGreaterThan(1);
    expect(end(driven)).toBeLessThan(1.3);
  });

  test('continue while the nodes agree but a value is missing', () => {
    expect(end(asked((_, seconds) => read(seconds < 6 ? [1] : [1, 2])))).toBeGreaterThan(7);
    expect(end(asked(() => read([1])))).toBeGreaterThan(9.7);
  });

  test('restart the stable period when a node regresses', () => {
    const driven = asked(({ node }, seconds) => read(node === nodes[1] && seconds > 0.6 && seconds < 2 ? [2] : [1, 2]));
    expect(end(driven)).toBeGreaterThan(3);
  });

  test('are repeated until the deadline while a node fails', () => {
    const driven = asked(() => ({ type: 'fail', error: 'down' }), { convergeWithinMs: 1000 });
    expect(driven.length).toBeGreaterThan(nodes.length);
    expect(end(driven)).toBeLessThan(1.5);
  });
});

describe('the final polls of kafka', () => {
  const log = Array.from({ length: 7 }, (_, offset) => [offset, 100 + offset]);
  const polls = (
    keys: number,
    answer: (invocation: Invocation, at: number) => Json,
    operations: readonly Operation[],
    options: JsonObject = {},
  ) => {
    const plan = { ...planOf({ keys, writesPerKey: 1000, ...options }), soFar: () => historyOf({ operations }) };
    return drive(kafka.final?.(plan) as NonNullable<ReturnType<NonNullable<typeof kafka.final>>>, {
      count: 500,
      answer: (invocation, _, at) => read(answer(invocation, at)),
    });
  };
  const sends = (count: number, keys = 1) =>
    Array.from({ length: count }, (_, index) => ({
      ...ok('send', 100 + index, index, index, index + 1, { key: `k${index % keys}` }),
      index,
    }));

  test('continue after the deadline while a slow node returns acknowledged messages', () => {
    const oneAtATime = ({ input }: Invocation): Json => ({ k0: log.slice((input as { k0: number }).k0).slice(0, 1) });
    expect(polls(1, oneAtATime, sends(7), { convergeWithinMs: 0 })).toHaveLength(3 * 7);
  });

  test('page through every log on every node', () => {
    const driven = polls(
      1,
      ({ input }) => ({ k0: log.slice((input as { k0: number }).k0, (input as { k0: number }).k0 + 3) }),
      sends(7),
    );
    for (const node of planOf().nodes) {
      const starts = driven
        .filter(({ invocation }) => invocation.node === node)
        .map(({ invocation }) => invocation.input);
      expect(starts).toEqual([{ k0: 0 }, { k0: 3 }, { k0: 6 }, { k0: 7 }]);
    }
  });

  test('wait for an acknowledged message that is not visible yet', () => {
    const driven = polls(
      1,
      ({ input }, at) => ({ k0: log.slice((input as { k0: number }).k0, at < 5e9 ? 6 : 7) }),
      sends(7),
    );
    expect(driven.at(-1)?.at).toBeGreaterThan(5e9);
    expect(driven.at(-1)?.at).toBeLessThan(6e9);
  });

  test('poll a few logs at a time, each through one node before any through a second', () => {
    const driven = polls(12, () => ({}), sends(12, 12));
    const first = driven.slice(0, 3).map(({ invocation }) => Object.keys(invocation.input as object));
    expect(first.map(({ length }) => length)).toEqual([2, 2, 2]);
    expect(new Set(first.flat()).size).toBe(6);
  });
});
