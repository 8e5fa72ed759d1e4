import { expect, it } from 'vitest';
import type { RunResult } from '#targets/catalogue/results';
import { caveatsOf } from '../../core/faults/caveats.ts';
import { unmaskedCpu } from '../../core/model/types.ts';
import { valid } from '../../core/model/verdict.ts';
import { asUnrepeatedOnThisHost } from './first-execution.ts';

const passOn = (cpuFeatures: string) =>
  ({
    valid: 'valid',
    verdicts: [valid('model', 'held')],
    history: { header: { linux: { mounts: [], cpuFeatures } } },
  }) as unknown as RunResult;

it('a pass that does not repeat stands, and says why, only if the processor cannot hide `rdrand`', () => {
  const run = asUnrepeatedOnThisHost(passOn(`1-2-3-4 ${unmaskedCpu}`), 'it differs');
  expect(run).toMatchObject({ valid: 'valid', unrepeatable: 'it differs' });
  expect(caveatsOf(run?.verdicts)).toEqual([expect.stringContaining('`rdrand`')]);
  expect(asUnrepeatedOnThisHost(passOn('1-2-3-4 (masked)'), 'it differs')).toBeUndefined();
});
