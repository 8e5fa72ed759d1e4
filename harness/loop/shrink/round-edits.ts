/** The ways to make a list of rounds smaller or plainer. */

import { sumBy } from 'es-toolkit';
import type { Round, RoundStep, SmallerMoves } from '../../core/search/round.ts';
import { defined } from '../../core/util/defined.ts';

export interface Edit {
  /** Identifies the edit across candidates, so that its risk is remembered. */
  readonly name: string;
  /** How much simpler the edit makes the failure. Dropping one step counts as 1. */
  readonly gain: number;
  /** A first guess at the probability that the failure needs what it takes away. */
  readonly risk: number;
  /** The round or the step that it changes. */
  readonly of: Round | RoundStep;
  readonly change: 'drop' | Change;
}

/** A field that is undefined is removed. */
type Change = Partial<RoundStep> | Partial<Pick<Round, 'rate' | 'ending'>> | { readonly hooksEveryMs: undefined };

export const countSteps = (rounds: readonly Round[]): number => sumBy(rounds, ({ steps }) => steps.length);

/** If two edits change the same field, the first counts. */
export function applyEdits(rounds: readonly Round[], edits: readonly Edit[]): Round[] {
  function edited<Part extends Round | RoundStep>(part: Part): Part[] {
    const changes = edits.filter(({ of }) => of === part).map(({ change }) => change);
    return changes.includes('drop') ? [] : [defined(Object.assign({}, part, ...changes.reverse())) as Part];
  }
  return rounds.flatMap(edited).map((round) => ({ ...round, steps: round.steps.flatMap(edited) }));
}

/** Lists edits that drop a round, except the last, which showed the failure. Earlier rounds get a lower risk. */
export const fewerRounds = (rounds: readonly Round[]): Edit[] =>
  rounds.slice(0, -1).map((round, index) => {
    const distance = rounds.length - 1 - index;
    return { name: `${round.stream} at ${distance}`, gain: 1, risk: 0.1 / distance ** 2, of: round, change: 'drop' };
  });

/** A cheaper move with this gain saves more than a whole round. */
const largeGain = 2;

export const fewerFloods = (rounds: readonly Round[], moves?: SmallerMoves): Edit[] =>
  fewerOperations(rounds, moves).filter(({ gain }) => gain >= largeGain);

/** The typical number of steps that a failure needs. */
const usualSteps = 2.5;

export function fewerSteps(rounds: readonly Round[]): Edit[] {
  const risk = Math.min(0.5, usualSteps / countSteps(rounds));
  return rounds.flatMap((round) =>
    round.steps.map((step) => ({ name: `${round.stream}.${step.stream}`, gain: 1, risk, of: step, change: 'drop' })),
  );
}

export const fewerOperations = (rounds: readonly Round[], moves?: SmallerMoves): Edit[] =>
  rounds.flatMap((round) => {
    const { stream, rate, ending, steps } = round;
    const changes: Change[] = [];
    if (rate > 0) changes.push({ rate: 0 });
    if (rate > 1) changes.push({ rate: Math.ceil(rate / 3) });
    if (ending !== 'read') changes.push({ ending: 'read' });
    const ofSteps = steps.flatMap((step) => {
      const cheaper = moves?.cheaper(step.move);
      return cheaper === undefined
        ? []
        : editOf(`${stream}.${step.stream}`, step, { move: cheaper.move }, cheaper.gain);
    });
    return [...changes.map((change) => editOf(`${stream}`, round, change, 1.5)), ...ofSteps];
  });

export const plainerSteps = (rounds: readonly Round[], moves?: SmallerMoves): Edit[] =>
  rounds.flatMap((round) => [
    ...(round.hooksEveryMs === undefined ? [] : [editOf(`${round.stream}`, round, { hooksEveryMs: undefined }, 1)]),
    ...round.steps.flatMap((step) => {
      const move = moves?.plainer(step.move);
      const changes: Change[] = move === undefined ? [] : [{ move }];
      if (step.trigger.on !== 'time') changes.push({ trigger: { on: 'time' } });
      if (step.delayMs > 0) changes.push({ delayMs: 0 });
      return changes.map((change) => editOf(`${round.stream}.${step.stream}`, step, change, 0.25));
    }),
  ]);

const editOf = (place: string, of: Edit['of'], change: Change, gain: number): Edit => ({
  name: `${place} ${JSON.stringify(Object.entries(change))}`,
  gain,
  risk: 0.4,
  of,
  change,
});
