/** `--map-action`: renames the actions of a history to the ones that a model knows. */
import type { History, Json, Operation } from '../../harness/core/model/types.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { plainAction } from '../../harness/histories/formats/spelling.ts';
import { actionsOf, modelNames } from './levels.ts';

/** Pairs of a name in the history and a name in the model. */
export type ActionMap = readonly (readonly [from: string, to: string])[];

/** Not an action of any model: it becomes an `add` of the negated amount. */
const subtract = 'subtract';

/**
 * Parses values such as `write-set=add,read-all=read`.
 * @throws HarnessError (`bad-usage`) if a target is not an action of `model`, or of any model if none is given.
 */
export function parseActionMap(values: readonly string[], model?: string): ActionMap {
  const targets = new Set((model === undefined ? modelNames : [model]).flatMap(actionsOf));
  if (targets.has('add')) targets.add(subtract);
  const map = new Map<string, string>();
  for (const pair of values.flatMap((value) => value.split(','))) {
    const refuse = (problem: string, hint: string): HarnessError =>
      new HarnessError({ code: 'bad-usage', message: `--map-action \`${pair}\`: ${problem}.`, hint });
    const names = pair.split('=').map((name) => plainAction(name.trim().replace(/^:/, '')));
    const [from = '', to = ''] = names;
    if (names.length !== 2 || from === '' || to === '') {
      throw refuse('expected <name>=<action>', 'For example: --map-action write-set=add.');
    }
    if (!targets.has(to)) {
      const problem = model === undefined ? 'no model has the action' : `the model ${model} has no action`;
      throw refuse(`${problem} \`${to}\``, `Use one of ${[...targets].sort().join(', ')}.`);
    }
    if ((map.get(from) ?? to) !== to) {
      throw refuse(`\`${from}\` is already mapped to \`${map.get(from)}\``, 'Map each name once.');
    }
    map.set(from, to);
  }
  return [...map];
}

/** @throws HarnessError (`bad-input`) if the history does not have one of the mapped names. */
export function mapActions(history: History, actionMap: ActionMap, file: string): History {
  const map = new Map(actionMap);
  const present = new Set(history.operations.map(({ action }) => action));
  const absent = [...map.keys()].find((name) => !present.has(name));
  if (absent !== undefined) {
    throw new HarnessError({
      code: 'bad-input',
      message: `${file} has no action \`${absent}\` for --map-action to rename.`,
      hint: `Its actions are ${[...present].slice(0, 20).join(', ')}.`,
    });
  }
  const operations = history.operations.map((operation): Operation => {
    const action = map.get(operation.action) ?? operation.action;
    if (action !== subtract || !map.has(operation.action)) return { ...operation, action };
    const { completion } = operation;
    const input = negated(operation.input ?? 1);
    if (input === undefined) {
      throw new HarnessError({
        code: 'bad-input',
        message: `${file}: operation ${operation.index} cannot subtract ${JSON.stringify(operation.input)}.`,
        hint: 'Map only actions whose value is a number to `subtract`.',
      });
    }
    return {
      ...operation,
      action: 'add',
      input,
      completion: completion.type === 'ok' ? { type: 'ok', output: input } : completion,
    };
  });
  return { ...history, operations };
}

/** Negates an amount, or the amount in `[key amount]`. */
function negated(value: Json): Json | undefined {
  if (typeof value === 'number') return 0 - value;
  const [key = null, amount] = Array.isArray(value) && value.length === 2 ? (value as readonly Json[]) : [];
  return typeof amount === 'number' ? [key, 0 - amount] : undefined;
}
