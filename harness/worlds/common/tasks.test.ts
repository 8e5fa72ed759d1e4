import { expect, test } from 'vitest';
import { createRecorder } from '../../core/history/history.ts';
import { coverageOf } from '../../core/measure/coverage.ts';
import type { Target } from '../../core/model/target.ts';
import type { HistoryHeader } from '../../core/model/types.ts';
import { createTasks } from './tasks.ts';

test('the result of a run without faults names a finished task', () => {
  const recorder = createRecorder({ nodes: ['migrate'], schedule: [] } as unknown as HistoryHeader);
  const tasks = createTasks({ target: { clientRole: 'node' } as Target, roles: { migrate: 'behind' }, recorder });
  const coverage = () => coverageOf(recorder.soFar());
  expect(coverage()).toBeUndefined();
  const setting = { image: 'a', ports: [], dockerDefaults: true };
  tasks.exited('migrate', setting, { code: 0, restarts: false });
  expect(coverage()).toBe('migrate exited with code 0 and counted as a one-off task.');
});
