import { expect, test } from 'vitest';
import type { Costs } from '../../harness/core/costs/model.ts';
import { adviceItems } from './advice.ts';

const row = (title: string, ...advice: object[]) => ({ cause: { kind: 'named', name: title, title }, advice });
const setting = { name: 'appendonly', value: 'no\u001b[2J', setAt: { file: 'compose.yaml', line: 4 } };
const ofLoss = { on: 'loss', setting, remedy: 'Set it to `yes`.', price: 'Writes get slower.' };

test('faults with the same advice share an item, losses come first, and a value stays text', () => {
  const rows = [row('dies', { on: 'outage', remedy: 'Nothing helps.' }, ofLoss), row('restarts', ofLoss), row('waits')];
  const items = adviceItems({ rows, leaderName: 'primary' } as unknown as Costs);
  expect(items.map(({ heading }) => heading)).toEqual(['Lost writes: dies; restarts', 'Outage: dies']);
  expect(items[0]?.paragraphs).toEqual([
    expect.stringMatching(
      /^`appendonly` is `no.*` \(compose\.yaml:4\)\. Set it to `yes`\. Price: Writes get slower\.$/,
    ),
  ]);
  expect(items[0]?.paragraphs[0]).not.toContain('\u001b');
});
