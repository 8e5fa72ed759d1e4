// Register histories with few values, a third of the operations lost, and some outputs unobserved. These stress the
// shortcuts of the search. Each shortcut is run separately with every combination of options, because in
// `checkOperations` one can mask a bug in another.

import { checkOperations } from '../check.ts';
import { type CasRegisterInput, casRegister } from '../models/cas-register.ts';
import { type RegisterInput, register } from '../models/register.ts';
import { buildProblem, type ProblemOptions } from '../search/problem.ts';
import { relaxedSearch } from '../search/relaxed.ts';
import { findSaturation } from '../search/saturation.ts';
import { breadthFirst, depthFirst } from '../search/search.ts';
import type { Model, Operation } from '../types.ts';
import { isLinearizable } from './brute-force.ts';
import { type Random, seeded } from './random-histories.ts';

type Cell = number | null;
type CellInput = RegisterInput<Cell> | CasRegisterInput<Cell>;
type CellModel = Model<Cell, CellInput, Cell | boolean>;
type CellOperation = Operation<CellInput, Cell | boolean>;

export interface LostHeavy {
  readonly model: CellModel;
  readonly operations: readonly CellOperation[];
}

const models: readonly CellModel[] = [
  register<Cell>({ initial: null }) as CellModel,
  casRegister<Cell>({ initial: null }) as CellModel,
  casRegister<Cell>({ initial: 0, failedCas: 'observation' }) as CellModel,
];

export function lostHeavy(seed: number): LostHeavy {
  const random = seeded(seed);
  const model = models[seed % models.length] as CellModel;
  const values = 2 + random(2);
  const operations = Array.from({ length: 3 + random(8) }, (_, process): CellOperation => {
    const call = random(12);
    const end = random(100) < 35 ? {} : { return: call + random(7) };
    return { process, call, ...end, ...randomCall(random, model, values) };
  });
  return { model, operations };
}

function randomCall(
  random: Random,
  { init, name }: CellModel,
  values: number,
): Pick<CellOperation, 'input' | 'output'> {
  const action = ['read', 'write', 'cas'][random(name === models[0]?.name ? 2 : 3)];
  if (action === 'write') return { input: { action, value: random(values) } };
  const isUnobserved = random(7) === 0;
  if (action === 'read') {
    return { input: { action }, output: isUnobserved ? undefined : random(10) === 0 ? init : random(values) };
  }
  const input = { action: 'cas', from: random(values), to: random(values) } as const;
  return { input, output: isUnobserved ? undefined : random(2) === 0 };
}

const optionSets: readonly ProblemOptions[] = [true, false].flatMap((pinned) =>
  [true, false].map((hiddenWrites) => ({ pruned: true, pinned, hiddenWrites })),
);

export interface LostHeavyOutcome {
  readonly verdict: 'valid' | 'invalid';
  /** The number of shortcuts that refuted the history. */
  readonly shortcuts: number;
  /** A description of the methods that disagree with brute force, if any. */
  readonly fault: string | undefined;
}

export function compareShortcuts({ model, operations }: LostHeavy): LostHeavyOutcome {
  const expected = isLinearizable(model, operations);
  const faults: string[] = [];
  const compare = (method: string, actual: boolean | undefined): void => {
    if (actual !== undefined && actual !== expected) faults.push(`${method} says ${actual ? 'valid' : 'invalid'}`);
  };
  let shortcuts = 0;
  for (const options of optionSets) {
    const freshProblem = () => buildProblem(model, operations, options);
    const label = JSON.stringify(options);
    const problem = freshProblem();
    const saturation = findSaturation(problem);
    if (saturation !== undefined) {
      // Both can only refute.
      const refutations = {
        saturation: saturation.stuck >= 0,
        'the relaxed search': relaxedOutcome(problem, saturation) === false,
      };
      for (const [method, isRefuted] of Object.entries(refutations)) {
        if (!isRefuted) continue;
        shortcuts++;
        compare(`${method} ${label}`, false);
      }
    }
    compare(`depth first ${label}`, depthFirst(freshProblem()).run(100_000));
    compare(`breadth first ${label}`, breadthFirst(freshProblem()).run(100_000));
  }
  const { verdict } = checkOperations(model, operations);
  if (verdict !== (expected ? 'valid' : 'invalid')) faults.push(`the checker says ${verdict}`);
  const fault =
    faults.length === 0 ? undefined : `brute force says ${expected ? 'valid' : 'invalid'}: ${faults.join(', ')}`;
  return { verdict: expected ? 'valid' : 'invalid', shortcuts, fault };
}

/** Runs the search in many short turns, as `checkOperations` does. */
function relaxedOutcome(
  ...[problem, saturation]: Parameters<typeof relaxedSearch<Cell, CellInput, Cell | boolean>>
): boolean | undefined {
  const search = relaxedSearch(problem, saturation);
  for (let limit = 50; limit < 5_000; limit += 50) {
    const outcome = search.run(limit);
    if (outcome !== undefined) return outcome;
  }
  return undefined;
}
