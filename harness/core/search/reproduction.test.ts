import { expect, test } from 'vitest';
import type { History } from '../model/types.ts';
import { reproductionOf } from './reproduction.ts';

test('an outage shows the nodes as they were at its end, with their logs as plain text', () => {
  const history = {
    header: { nodes: ['n1'] },
    operations: [10, 60].map((calledAt) => ({ calledAt, completion: { type: 'fail' } })),
    observations: ['follower', 'candidate', 'leader'].map((role, index) => ({
      node: 'n1',
      at: 50 * index,
      state: { role },
    })),
    events: [],
    faults: [],
  } as unknown as History;
  const logs = [
    { node: 'n1', at: 55, text: '\u001b[2Jno votes' },
    { node: 'n1', at: 99, text: 'elected' },
  ];
  const text = reproductionOf(history, [], { name: 'unavailable', because: '', at: 10, operations: [0, 1] }, logs).join(
    '\n',
  );
  expect(text).toMatch(/"candidate"}\n.*no votes$/);
  expect(text).not.toContain('\u001b');
});
