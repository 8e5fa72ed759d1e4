import { expect, test } from 'vitest';
import { type Draft, fault, historyOf, note, ok } from '#checkers/lib/history.fixture';
import { roundNote, roundsBefore } from '#harness/core/measure/episodes';
import { seconds } from '#harness/core/model/define';
import type { Json, KnownViolation } from '#harness/core/model/types';
import { episodeNote } from '#harness/core/search/round';
import { model } from '../../consensus/model.ts';
import { answerAt, givenOf, writeAt } from './rows.fixture.ts';

const rules = model(givenOf({ electionTimeout: seconds(1), survives: 'kill' }));
const read = (at: number, value: Json, node = 'n1'): Draft => answerAt(at, 'read', value, node);
const final = (draft: Draft): Draft => ({ ...draft, phase: 'final' });
const otherWrite = ok('write', 9, null, 25, 26, { key: 'other', node: 'n1' });

function anomaliesOf(nemesis: string, operations: Draft[], known: KnownViolation[] = []): string[] {
  const faults = [fault(nemesis, ['n1', 'n2'], 10, 20)];
  const history = historyOf({ operations, faults, header: { model: 'cas-register', changed: { known } } });
  return rules.flatMap((rule) => rule.check(history).anomalies).map(({ name }) => name);
}

test.each<[string, string, Draft[]]>([
  ['no node has it in the end', 'pause', [final(read(30, null)), final(read(32, null, 'n2'))]],
  ['it was there only before the crash', 'kill', [read(5, 1, 'n2'), final(read(30, null))]],
  ['a later write covers it up', 'kill', [read(30, null), writeAt(40, 2), final(read(50, 2))]],
  ['a working cluster lacks it', 'kill', [otherWrite, read(30, null), read(32, null, 'n2')]],
])('a write is lost if %s', (_, nemesis, later) => {
  expect(anomaliesOf(nemesis, [writeAt(0, 1), ...later])).toEqual(['lost-write', 'stale-read']);
});

test.each<[string, string, Draft[]]>([
  ['the write comes back', 'kill', [read(30, null), final(read(40, 1))]],
  ['another node has the write', 'kill', [final(read(30, 1, 'n2')), final(read(32, null))]],
  ['no crash came before the next write', 'pause', [read(30, null), writeAt(40, 2)]],
  ['the nodes may still replay their logs', 'kill', [read(30, null), read(32, null, 'n2')]],
  ['a serving node was not asked', 'kill', [otherWrite, read(32, null, 'n2')]],
])('a read is only stale if %s', (_, nemesis, later) => {
  expect(anomaliesOf(nemesis, [writeAt(0, 1), ...later])).toEqual(['stale-read']);
});

test('an append can be lost', () => {
  const operations = [ok('append', 1, null, 0, 1, { key: 'k' }), final(answerAt(30, 'list', []))];
  expect(anomaliesOf('kill', operations)).toContain('lost-write');
});

test('known stale reads do not hide a wrong value of the same key', () => {
  const operations = [writeAt(0, 1), read(3, null), read(5, null), read(30, 7), final(read(40, 1))];
  expect(anomaliesOf('pause', operations, [{ anomaly: 'stale-read' }])).toEqual(['stale-read', 'nonlinearizable']);
});

test('a lost write counts only the lost keys, and names the episode of its write', () => {
  const behind = [writeAt(2, 1), final(read(32, 1, 'n2')), final(read(34, null))].map((one) => ({ ...one, key: 'b' }));
  const history = historyOf({
    operations: [writeAt(1, 1), final(read(30, null)), ...behind],
    events: [
      note('n1', episodeNote, { number: 1, kind: 'kills' }, 0),
      note('n1', episodeNote, { number: 2, kind: 'pauses' }, 20),
      note('n1', roundNote, 'n1 is paused.', 21),
    ],
    header: { model: 'cas-register' },
  });
  const loss = rules.flatMap((rule) => rule.check(history).anomalies)[0] ?? expect.unreachable();
  expect(loss.because).toContain('1 of 2 keys lost');
  expect(roundsBefore(history, loss).at(-1)).toContain('in episode 1 (kills)');
});
