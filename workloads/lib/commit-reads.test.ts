import { expect, test } from 'vitest';
import type { Completion, Invocation, Json } from '../../harness/core/model/types.ts';
import { kafka } from '../kafka.ts';
import { drive, planOf } from './drive.fixture.ts';

const messages = [0, 1].map((offset) => [offset, offset]);
const outputs: Readonly<Record<string, Json>> = { poll: { log: messages }, commit: { log: 1 } };
const answer = ({ action }: Invocation): Completion => ({ type: 'ok', output: outputs[action] ?? null });
const driven = drive(kafka.generator(planOf({ readCommits: true })), { count: 1000, answer });

test('a consumer commits after a poll and then reads the committed offset', () => {
  const consumer = driven.filter(({ thread, invocation }) => thread === 0 && invocation.action !== 'send');
  const after = (action: string) =>
    new Set(
      consumer
        .slice(1)
        .flatMap(({ invocation }, index) =>
          consumer[index]?.invocation.action === action ? [JSON.stringify(invocation)] : [],
        ),
    );
  expect([...after('poll')]).toEqual(['{"action":"commit","input":null}']);
  expect([...after('commit')]).toEqual(['{"action":"assign","input":["log"]}']);
});

test('half of the operations are still sends', () => {
  expect(driven.filter(({ invocation }) => invocation.action === 'send').length / driven.length).toBeCloseTo(0.5, 1);
});
