import { describe, expect, it } from 'vitest';
import type { Fault, History } from '../core/model/types.ts';
import type { Verdict } from '../core/model/verdict.ts';
import { injectedOf, judgeElsewhere } from './cross-backend-replay.ts';

const fault = (nemesis: string, from: number, skipped?: string): Fault => ({
  ...{ id: 0, nemesis, options: {}, nodes: [], what: nemesis, from, struck: [], healed: [] },
  ...(skipped === undefined ? {} : { skipped }),
});

const historyOf = (...faults: readonly Fault[]): History => ({
  header: {
    ...{ pitchpole: 1, target: 'notebook', world: 'sim', seed: 1, variant: {}, nodes: [], concurrency: 1 },
    ...{ workload: 'bag', schedule: [] },
  },
  ...{ operations: [], faults, observations: [], events: [], messages: [], endedAt: 9, complete: true },
});

const runOf = (history: History, verdicts: readonly Verdict[] = []) => ({
  ...{ seed: 1, variant: {}, valid: 'valid' as const, verdicts, anomalies: [], operations: 0, faults: 0 },
  ...{ doubts: [], milliseconds: 0, history },
});

const origin = historyOf(fault('kill', 1), fault('rot', 2), fault('kill', 3));

describe('a run that was brought to another world', () => {
  it('is valid where every fault was injected again, in whatever order they were written down', () => {
    const history = historyOf(fault('kill', 1), fault('kill', 4), fault('rot', 2));
    expect(judgeElsewhere(runOf(history), origin)).toMatchObject({ valid: 'valid', doubts: [] });
    expect(injectedOf(history)).toEqual(injectedOf(origin));
  });

  it('is unknown where a fault has no means there, and says why', () => {
    const history = historyOf(fault('kill', 1), fault('rot', 2, 'cannot disk-rot here: no disk'), fault('kill', 3));
    expect(judgeElsewhere(runOf(history), origin)).toMatchObject({
      valid: 'unknown',
      doubts: ['rot did not hit here: cannot disk-rot here: no disk'],
    });
  });

  it('is unknown where one of several did not come to hit', () => {
    const { valid, doubts } = judgeElsewhere(runOf(historyOf(fault('kill', 1), fault('rot', 2))), origin);
    expect({ valid, doubts }).toEqual({
      valid: 'unknown',
      doubts: ['kill did not hit here 1 of 2 times: the run was over before'],
    });
  });

  it('is in no doubt over what had not hit where it came from either', () => {
    const before = historyOf(fault('kill', 1, 'nobody leads'));
    expect(judgeElsewhere(runOf(historyOf(fault('kill', 1, 'nobody leads'))), before).valid).toBe('valid');
  });

  it('stays convicted, whatever did not hit', () => {
    const convicted: Verdict = { checker: 'x', valid: 'invalid', anomalies: [], summary: 'lost' };
    expect(judgeElsewhere(runOf(historyOf(), [convicted]), origin).valid).toBe('invalid');
  });
});
