import { expect, it } from 'vitest';
import type { Round } from '#harness/core/search/round';
import type { Abilities } from './abilities.ts';
import { fewAbilities } from './draw/abilities.fixture.ts';
import type { Move } from './moves.ts';
import { moves } from './moves.ts';
import { refuseWrittenSteps } from './written-steps.ts';

const singleNode: Abilities = {
  ...fewAbilities,
  isReplicated: false,
  moves: ['return', 'call-each', 'fault'],
  unmetNeeds: new Map(moves.map(({ name, needs }) => [name, needs])),
  faults: [{ kind: 'power', choice: 0, restarts: true }],
};

const roundsOf = (move: Move): Round[] => [
  { steps: [{ role: 'all', move, source: { file: 'f', line: 1 } }] } as unknown as Round,
];

it.each<[Move, string, string]>([
  [{ do: 'restart', by: 'power' }, 'needs replicas and `survives`', 'Use `move: fault, kind: power`.'],
  [{ do: 'restart', by: 'kill' }, 'needs replicas and `survives`', 'Use one of return, call-each, fault.'],
  [{ do: 'hook', name: 'compact' }, 'needs replicas, and a hook', 'Use `move: call-each`'],
])('tells a single node that %j needs replicas, and what to use', (move, need, hint) => {
  expect(() => refuseWrittenSteps(roundsOf(move), singleNode)).toThrow(
    expect.objectContaining({ message: expect.stringContaining(need), hint: expect.stringContaining(hint) }),
  );
});

it.each([{ do: 'explode' }, { do: 'restart', by: 'boredom' }])('refuses the stored move %j', (move) => {
  const rounds = [{ steps: [{ role: 'all', move }] } as unknown as Round];
  expect(() => refuseWrittenSteps(rounds, singleNode)).toThrow('there is no move');
});
