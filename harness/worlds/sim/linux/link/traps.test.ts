/** The simulator's thread traps `cpuid` and `rdtsc`, which the rest of Node.js must not notice. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { beforeAll, describe, expect, test } from 'vitest';
import { scripted } from '../../programs/testing/bed.ts';
import { openHost } from '../host.ts';
import { buildCases, lacksLinux, startCase } from '../testing/cases.ts';

/** Its function `f` loads a number from the address that it gets. It has one page of memory. */
const loader = Buffer.from(
  '0061736d0100000001060160017f017f030201000503010001070501016600000a0901070020002802000b',
  'hex',
);

async function startSleeper() {
  const bed = await startCase(['take', 'nothing', '0']);
  bed.kernel.loop.clockTrap = bed.host('n1').program.clockTrap;
  return bed;
}

const startProcess = (): string => execFileSync('sh', ['-c', 'date +%Y'], { encoding: 'utf8' });

describe.skipIf(lacksLinux('the traps of the simulator'))(
  'between the events of a Linux program',
  { timeout: 120_000 },
  () => {
    beforeAll(() => Promise.all([openHost(), buildCases()]), 300_000);

    test('the real clock and the faults of WebAssembly work', async () => {
      const bed = await startSleeper();
      const load = new WebAssembly.Instance(new WebAssembly.Module(loader)).exports.f as (address: number) => number;
      const times: number[] = [];
      for (const ms of [10, 20, 30]) {
        bed.at(ms, () => {
          expect(() => load(1 << 20)).toThrow(WebAssembly.RuntimeError);
          times.push(bed.kernel.loop.clockTrap?.realMs() ?? 0, Number(process.hrtime.bigint()) / 1e6);
        });
      }
      await bed.run(40);
      expect(times).toHaveLength(6);
      expect(times).toEqual(times.toSorted((a, b) => a - b));
      expect(createHash('sha256').update('').digest('hex')).toMatch(/^e3b0c442/);
    });

    test('a client can start a real process, and so can the code after the run', async () => {
      const bed = await startSleeper();
      const outputs: string[] = [];
      bed.add(
        'client',
        scripted((machine) => machine.after(20e6, () => outputs.push(startProcess()))),
      );
      await bed.run(40);
      expect([...outputs, startProcess()]).toEqual([expect.stringMatching(/^\d{4}/), expect.stringMatching(/^\d{4}/)]);
    });
  },
);
