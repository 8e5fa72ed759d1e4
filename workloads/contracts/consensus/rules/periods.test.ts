import { expect, it } from 'vitest';
import { fault, follows, historyOf, leads } from '#checkers/lib/history.fixture';
import { periodsOf } from './periods.ts';

it.each([
  ['another node leads throughout', [leads('n2', 1, 20), leads('n2', 1, 80)], ['n2', 'n3']],
  ['that node leads', [leads('n1', 1, 20), follows('n2', 20)], []],
  ['the leader loses its place to a node that does not answer', [leads('n2', 1, 20), follows('n2', 80)], []],
  ['no node is inspected', [], []],
])('the majority while a disk hangs, if %s', (_, observations, majority) => {
  const faults = [fault('disk-slow', ['n1'], 10, 100, { options: { hangs: 'yes' } })];
  const [, duringHang] = periodsOf(historyOf({ faults, observations }), ['n1', 'n2', 'n3']);
  expect(duringHang?.majority).toEqual(majority);
});
