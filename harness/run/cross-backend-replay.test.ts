import { describe, expect, it } from 'vitest';
import type { Fault, History } from '../core/model/types.ts';
import type { Verdict } from '../core/model/verdict.ts';
import { checkReplayedFaults, injectedOf } from './cross-backend-replay.ts';

const fault = (nemesis: string, from: number, skipped?: string): Fault => ({
  id: 0,
  nemesis,
  options: {},
  nodes: [],
  what: nemesis,
  from,
  struck: [],
  healed: [],
  ...(skipped === undefined ? {} : { skipped }),
});

const historyOf = (...faults: readonly Fault[]): History => ({
  header: {
    pitchpole: 2,
    target: 'notebook',
    world: 'sim',
    seed: 1,
    variant: {},
    nodes: [],
    concurrency: 1,
    workload: 'bag',
    schedule: [],
  },
  operations: [],
  faults,
  observations: [],
  events: [],
  messages: [],
  endedAt: 9,
  complete: true,
});

const runOf = (history: History, verdicts: readonly Verdict[] = []) => ({
  seed: 1,
  variant: {},
  valid: 'valid' as const,
  verdicts,
  anomalies: [],
  operations: 0,
  faults: 0,
  doubts: [],
  milliseconds: 0,
  history,
});

const origin = historyOf(fault('kill', 1), fault('rot', 2), fault('kill', 3));

describe('a run replayed in another world', () => {
  it('passes if every fault was injected again, in any recorded order', () => {
    const history = historyOf(fault('kill', 1), fault('kill', 4), fault('rot', 2));
    expect(checkReplayedFaults(runOf(history), origin)).toMatchObject({ valid: 'valid', doubts: [] });
    expect(injectedOf(history)).toEqual(injectedOf(origin));
  });

  it('is inconclusive if a fault is not supported there, and says why', () => {
    const history = historyOf(fault('kill', 1), fault('rot', 2, 'cannot disk-rot here: no disk'), fault('kill', 3));
    expect(checkReplayedFaults(runOf(history), origin)).toMatchObject({
      valid: 'unknown',
      doubts: ['rot was not injected: cannot disk-rot here: no disk'],
    });
  });

  it('is inconclusive if one of several faults was not injected', () => {
    const { valid, doubts } = checkReplayedFaults(runOf(historyOf(fault('kill', 1), fault('rot', 2))), origin);
    expect({ valid, doubts }).toEqual({
      valid: 'unknown',
      doubts: ['kill was not injected 1 of 2 times: the run ended first'],
    });
  });

  it('ignores faults that the original run skipped too', () => {
    const before = historyOf(fault('kill', 1, 'no leader'));
    expect(checkReplayedFaults(runOf(historyOf(fault('kill', 1, 'no leader'))), before).valid).toBe('valid');
  });

  it('still fails if faults are missing', () => {
    const failure: Verdict = { checker: 'x', valid: 'invalid', anomalies: [], summary: 'lost' };
    expect(checkReplayedFaults(runOf(historyOf(), [failure]), origin).valid).toBe('invalid');
  });
});
