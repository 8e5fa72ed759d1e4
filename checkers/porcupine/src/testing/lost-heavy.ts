// Registers of few values of which a third of the operations are lost and some outcomes are unseen: there every shortcut of
// the search can err, and one did. Each shortcut is asked by itself, with each way to pose the problem, and not only the checker,
// for in the checker one hides behind the other.

import { checkOperations } from '../check.ts';
import { freedomOf } from '../freedom.ts';
import { type CasRegisterInput, casRegister } from '../models/cas-register.ts';
import { type RegisterInput, register } from '../models/register.ts';
import { type PoseOptions, pose } from '../problem.ts';
import { relaxedSearch } from '../relaxed.ts';
import { breadthFirst, depthFirst } from '../search.ts';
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
    return { process, call, ...end, ...asked(random, model, values) };
  });
  return { model, operations };
}

function asked(random: Random, { init, name }: CellModel, values: number): Pick<CellOperation, 'input' | 'output'> {
  const action = ['read', 'write', 'cas'][random(name === models[0]?.name ? 2 : 3)];
  if (action === 'write') return { input: { action, value: random(values) } };
  const isUnseen = random(7) === 0;
  if (action === 'read') {
    return { input: { action }, output: isUnseen ? undefined : random(10) === 0 ? init : random(values) };
  }
  const input = { action: 'cas', from: random(values), to: random(values) } as const;
  return { input, output: isUnseen ? undefined : random(2) === 0 };
}

const ways: readonly PoseOptions[] = [true, false].flatMap((pinned) =>
  [true, false].map((unnoticed) => ({ pruned: true, pinned, unnoticed })),
);

export interface LostHeavyOutcome {
  readonly verdict: 'valid' | 'invalid';
  /** How many shortcuts convicted. */
  readonly shortcuts: number;
  /** Who disagrees with brute force, in words. */
  readonly fault: string | undefined;
}

export function judgeShortcuts({ model, operations }: LostHeavy): LostHeavyOutcome {
  const truth = isLinearizable(model, operations);
  const faults: string[] = [];
  const hold = (who: string, said: boolean | undefined): void => {
    if (said !== undefined && said !== truth) faults.push(`${who} says ${said ? 'valid' : 'invalid'}`);
  };
  let shortcuts = 0;
  for (const way of ways) {
    const posed = () => pose(model, operations, way);
    const how = JSON.stringify(way);
    const problem = posed();
    const freedom = freedomOf(problem);
    if (freedom !== undefined) {
      // Both only ever convict.
      const convictions = {
        freedom: freedom.stuck >= 0,
        'the relaxed search': relaxedOutcome(problem, freedom) === false,
      };
      for (const [who, isConvicted] of Object.entries(convictions)) {
        if (!isConvicted) continue;
        shortcuts++;
        hold(`${who} ${how}`, false);
      }
    }
    hold(`depth first ${how}`, depthFirst(posed()).run(100_000));
    hold(`breadth first ${how}`, breadthFirst(posed()).run(100_000));
  }
  const { verdict } = checkOperations(model, operations);
  if (verdict !== (truth ? 'valid' : 'invalid')) faults.push(`the checker says ${verdict}`);
  const fault =
    faults.length === 0 ? undefined : `brute force says ${truth ? 'valid' : 'invalid'}: ${faults.join(', ')}`;
  return { verdict: truth ? 'valid' : 'invalid', shortcuts, fault };
}

/** In many short runs, as the checker goes on with it when it has more to spend. */
function relaxedOutcome(
  ...[problem, freedom]: Parameters<typeof relaxedSearch<Cell, CellInput, Cell | boolean>>
): boolean | undefined {
  const search = relaxedSearch(problem, freedom);
  for (let limit = 50; limit < 5_000; limit += 50) {
    const outcome = search.run(limit);
    if (outcome !== undefined) return outcome;
  }
  return undefined;
}
