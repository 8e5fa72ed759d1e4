import { describe, expect, it } from 'vitest';
import { linearizable } from '../../checkers/consistency/linearizable.ts';
import { createRecorder } from '../core/history/history.ts';
import type { HistoryHeader } from '../core/model/types.ts';
import type { Checker } from '../core/model/verdict.ts';
import { createOnlineChecker } from './online-checker.ts';

const header: HistoryHeader = {
  pitchpole: 2,
  target: 'none',
  world: 'sim',
  seed: 1,
  variant: {},
  nodes: ['n1'],
  concurrency: 1,
  workload: 'none',
  model: 'register',
  schedule: [],
};

function watching(checker: Checker = linearizable()) {
  const online = createOnlineChecker(createRecorder(header), [checker]);
  const { recorder } = online;
  let now = 0;
  const operation = (action: string, key: string, value: number | null): string | undefined => {
    const input = action === 'read' ? null : value;
    const index = recorder.invoke({ action, input, key }, 0, 'n1', now++, 'main');
    recorder.complete(index, { type: 'ok', output: action === 'read' ? value : null }, now++);
    return online.violation();
  };
  return { operation, online, end: () => recorder.end(now) };
}

describe('an online checker', () => {
  it('reports an impossible result at the next event, with the checker and the key', () => {
    const { operation } = watching();
    expect(operation('write', 'a', 1)).toBeUndefined();
    expect(operation('read', 'a', 1)).toBeUndefined();
    expect(operation('write', 'a', 2)).toBeUndefined();
    operation('read', 'a', 1);
    expect(operation('read', 'a', 2)).toMatch(/^linearizable: /);
  });

  it('keeps keys apart', () => {
    const { operation } = watching();
    operation('write', 'a', 1);
    expect(operation('read', 'b', null)).toBeUndefined();
    operation('read', 'b', 1);
    operation('read', 'a', 1);
    expect(operation('read', 'b', 1)).toMatch(/^linearizable: b: /);
  });

  it('keeps its first violation and continues to record', () => {
    const { operation, end } = watching();
    operation('read', 'a', 7);
    const first = operation('read', 'a', 7);
    expect(first).toMatch(/^linearizable: a: /);
    expect(operation('read', 'b', 8)).toBe(first);
    expect(end().operations).toHaveLength(3);
  });

  it('ignores a checker that needs the whole history', () => {
    const { operation } = watching({ name: 'late', check: linearizable().check });
    operation('read', 'a', 7);
    expect(operation('read', 'a', 7)).toBeUndefined();
  });
});
