import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, test } from 'vitest';
import { watchClock } from './clock-watch.ts';
import { setClockOffset } from './vdso.ts';

const canTrace = process.platform === 'linux' && process.arch === 'x64' && process.getuid?.() === 0;
const perl = (script: string): [string, string[]] => ['perl', ['-e', `$| = 1; print "up\n"; ${script}`]];

test.skipIf(!canTrace).each([
  [
    'reads the time through the vDSO sees the skewed clock',
    'skewed',
    perl('while (1) { time; select(undef, undef, undef, 0.01) }'),
  ],
  [
    'calls the kernel directly sees the real time',
    'true',
    perl('my $t = "\\0" x 16; while (1) { syscall(228, 0, $t); select(undef, undef, undef, 0.01) }'),
  ],
  ['never reads the time is reported as unseen', 'unseen', perl('sleep 60')],
] as const)('a process that %s', async (_, expected, [program, args]) => {
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  try {
    await once(child.stdout, 'data');
    const pid = child.pid as number;
    await setClockOffset(pid, 3_600_000_000_000n);
    expect(await watchClock([pid], expected === 'skewed' ? 5000 : 200)).toBe(expected);
    expect(child.exitCode).toBeNull();
  } finally {
    child.kill('SIGKILL');
  }
});

test.skipIf(!canTrace)('a process without a vDSO, such as one that is exiting, is not watched', async () => {
  const child = spawn('true');
  await once(child, 'exit');
  expect(await watchClock([child.pid as number])).toBe('unseen');
});
