import { expect, test } from 'vitest';
import type { NodeId } from '../../../harness/core/model/types.ts';
import { createCalls } from './calls.ts';
import { solitary } from './solitary.fixture.ts';

const ms = 1_000_000;
const question = (id: number) => ({ id });

function bench() {
  const { environment, sent, wait, pending } = solitary<{ readonly id: number }>();
  return { calls: createCalls<string>(environment), sent, wait, pending };
}

test('a question ends once: with its answer, and not again when that comes twice or time runs out', () => {
  const { calls, sent, wait, pending } = bench();
  const heard: (string | undefined)[] = [];
  const id = calls.ask('n2', question, 100 * ms, (answer) => heard.push(answer));
  expect(sent).toEqual([{ to: 'n2', message: { id } }]);
  expect(calls.hear('n2', id, 'yes')).toBe(true);
  expect(calls.hear('n2', id, 'yes')).toBe(false);
  wait(200);
  expect(heard).toEqual(['yes']);
  expect([calls.open(), pending()]).toEqual([0, 0]);
});

test('without an answer in time the caller is told so, and a late answer is ignored', () => {
  const { calls, wait } = bench();
  const heard: (string | undefined)[] = [];
  const id = calls.ask('n2', question, 100 * ms, (answer) => heard.push(answer));
  wait(99);
  expect(heard).toEqual([]);
  wait(1);
  expect(heard).toEqual([undefined]);
  expect(calls.hear('n2', id, 'late')).toBe(false);
  expect(heard).toHaveLength(1);
});

test('a quorum is collected from different nodes, and only the silent ones are asked again', () => {
  const { calls, sent, wait } = bench();
  let answers: ReadonlyMap<NodeId, string> | undefined;
  const wanted = { count: 2, patience: 100 * ms, again: 30 * ms };
  const id = calls.collect(['n1', 'n2', 'n3'], question, wanted, (found) => {
    answers = found;
  });
  calls.hear('n1', id, 'a');
  calls.hear('n1', id, 'a');
  expect(answers).toBeUndefined();
  sent.length = 0;
  wait(30);
  expect(sent.map(({ to }) => to)).toEqual(['n2', 'n3']);
  calls.hear('n3', id, 'c');
  expect([...(answers ?? [])]).toEqual([
    ['n1', 'a'],
    ['n3', 'c'],
  ]);
});

test('where no quorum answers, the few that did are told of when patience ends', () => {
  const { calls, wait, pending } = bench();
  let answers: ReadonlyMap<NodeId, string> | undefined;
  const wanted = { count: 2, patience: 100 * ms, again: 30 * ms };
  const id = calls.collect(['n1', 'n2', 'n3'], question, wanted, (found) => {
    answers = found;
  });
  calls.hear('n2', id, 'b');
  wait(99);
  expect(answers).toBeUndefined();
  wait(1);
  expect([...(answers ?? [])]).toEqual([['n2', 'b']]);
  expect([calls.open(), pending()]).toEqual([0, 0]);
});
