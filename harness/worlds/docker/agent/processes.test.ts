import { spawn } from 'node:child_process';
import { expect, test } from 'vitest';
import { isAwake, isGone, isStopped, parseState, signal, waitForState } from './processes.ts';

test('the state is read from the status file, regardless of the process name', () => {
  expect(parseState('Name:\tState: Z\nState:\tT (stopped)\n')).toBe('T');
  expect(parseState('Name:\tnode\n')).toBe(undefined);
});

test.skipIf(process.platform !== 'linux')('detects that a process stops, resumes and exits', async () => {
  const { pid = 0 } = spawn('sleep', ['60']);
  expect(await waitForState([pid], isAwake)).toEqual([]);
  signal(pid, 'SIGSTOP');
  expect(await waitForState([pid], isStopped)).toEqual([]);
  expect(await waitForState([pid], isAwake, 20)).toEqual([pid]);
  signal(pid, 'SIGCONT');
  expect(await waitForState([pid], isAwake)).toEqual([]);
  signal(pid, 'SIGKILL');
  expect(await waitForState([pid], isGone)).toEqual([]);
  expect(() => signal(pid, 'SIGKILL')).not.toThrow();
});
