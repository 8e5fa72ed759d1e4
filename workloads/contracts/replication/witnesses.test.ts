import { describe, expect, it } from 'vitest';
import { type Draft, fault, historyOf, note } from '#checkers/lib/history.fixture';
import { releaseNote } from '#harness/core/search/round';
import { answerAt, threeNodes } from '../parts/rows/rows.fixture.ts';
import type { ReplicaSet } from './scenarios/replica-set.ts';
import { promiseTestsOf } from './witnesses.ts';

const rolesAt = (at: number, primary: string): Draft[] =>
  threeNodes.map((node) => answerAt(at, 'isPrimary', node === primary, node));

function isSeen(name: string, parts: Parameters<typeof historyOf>[0]): boolean | undefined {
  const history = historyOf(parts);
  const set = {
    members: threeNodes,
    promises: { rejoins: true, toleratesRestart: true },
    has: () => false,
    soFar: () => history,
  } as unknown as ReplicaSet;
  const faults = ['restart', 'failover'].map((kind) => ({ kind, inject: async () => undefined }));
  const { aims } = promiseTestsOf(set, faults, () => 'n1');
  return aims.find((aim) => aim.name === name)?.isSeenIn(history);
}

const upgradesOf = (nodes: string[]) => nodes.map((node) => note(node, releaseNote, { node, isNew: true }, 50));

const restart = { operations: rolesAt(0, 'n1'), faults: [fault('kill', ['n1'], 100, 110)] };
const failover = {
  operations: [...rolesAt(0, 'n1'), ...rolesAt(500, 'n2')],
  faults: [fault('kill', ['n1'], 100, 900)],
};

describe('the witness of `toleratesRestart`', () => {
  it('is not a kill that ended in a failover', () => {
    expect(isSeen('toleratesRestart', failover)).toBe(false);
  });

  it('is not a kill of all nodes', () => {
    expect(isSeen('toleratesRestart', { ...restart, faults: [fault('kill', [...threeNodes], 100, 110)] })).toBe(false);
  });
});

describe.each([
  ['toleratesRestart', restart],
  ['failover after kill', failover],
])('%s', (name, parts) => {
  it('is seen before an upgrade, and in a primary that was upgraded', () => {
    expect(isSeen(name, parts)).toBe(true);
    expect(isSeen(name, { ...parts, events: upgradesOf(['n1', 'n2', 'n3']) })).toBe(true);
  });

  it('is not seen in a primary that the upgrade has spared', () => {
    expect(isSeen(name, { ...parts, events: upgradesOf(['n2', 'n3']) })).toBe(false);
  });
});
