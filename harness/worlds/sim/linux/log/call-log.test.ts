import { beforeAll, describe, expect, test } from 'vitest';
import { openHost } from '../host.ts';
import { buildCases, lacksLinux, runCase, startCase } from '../testing/cases.ts';

describe.skipIf(lacksLinux('the log of system calls'))('the log of system calls', { timeout: 120_000 }, () => {
  beforeAll(() => Promise.all([openHost(), buildCases()]), 300_000);

  test.each(['processes', 'threads'])('does not change the run: %s', async (name) => {
    const logged = await runCase([name], { logCall: () => {} });
    expect(logged.hash()).toBe((await runCase([name])).hash());
  });

  test('has paths, errors, signals and exits, but no data', async () => {
    const lines: string[] = [];
    await runCase(['processes'], { logCall: (line) => lines.push(line) });
    const log = lines.join('\n');
    expect(log).toMatch(/^\d\d:\d\d:\d\d\.\d{6} \[7 7\] execve\("nothing", \["name", "two words"\]\) = -1 ENOENT/m);
    expect(log).toMatch(/\[7 7\] read\(\d, 0x\w+, 100\) = 6( <.*)?$/m);
    expect(log).toMatch(/readlink\("\/proc\/self\/exe", 0x\w+\) = 10 "\/app\/cases"/);
    expect(log).not.toContain('no program');
    expect(log).toMatch(/\[9 9\] --- SIGTERM ---\n.*\[9 9\] \+\+\+ killed by SIGTERM \+\+\+/);
  });

  test('ends with the calls that are still blocked', async () => {
    const lines: string[] = [];
    const bed = await startCase(['durability'], { logCall: (line) => lines.push(line) });
    await bed.run(1000);
    bed.kill('n1');
    expect(lines.at(-1)).toMatch(/\[7 7\] pause\(\) <never returned>$/);
  });
});
