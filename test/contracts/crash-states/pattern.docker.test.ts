/** The whole pattern on a container. `pattern.release.test.ts` has more stores and bugs. */
import { expect, test } from 'vitest';
import { sampleOf } from '../../testing/sample.ts';
import { useStore } from './project.ts';

const { crashStates } = useStore();

test('a correct store passes the crashes of an action', async () => {
  const { code, text } = await crashStates({}, '--action', 'writeMany');
  expect(code, text).toBe(0);
  expect(text).toMatch(/(\d+) points: \1 passed/);
  expect(text).not.toContain('Note:');
});

test.each(
  sampleOf([
    ['syncs-in-thread', 'write/write:log+answer/power', 'power/write:log'],
    ['ignores-short-writes', 'write/write:log/disk-full', 'disk-full/write:log'],
  ]),
)('the bug %s fails on a real file system at %s', async (BUG, point, id) => {
  const { code, text, anomalies } = await crashStates({ BUG, REPAIRS: 'no' }, '--seed', '1', '--point', point);
  expect(code, text).toBe(1);
  expect(anomalies).toMatchObject([{ id, disk: expect.any(String) }]);
});

test('a queue whose hook `compact` drops its events fails', async () => {
  const { code, text, anomalies } = await crashStates(
    { KIND: 'queue', BUG: 'compacts-too-much' },
    '--seed',
    '1',
    '--points',
    '1',
  );
  expect([code, anomalies], text).toMatchObject([1, [{ name: 'lost-event' }]]);
});
