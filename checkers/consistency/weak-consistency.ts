/**
 * Checks levels below linearizability: sequential consistency, and regular and safe registers. porcupine-ts has the definitions
 * and their sources.
 *
 * Sequential consistency does not compose, so it is checked on all keys together. The other levels are checked per key.
 */

import {
  checkRegular,
  checkSafe,
  checkSequential,
  describeOperation,
  type Model,
  type RegisterInput,
} from 'pitchpole/porcupine-ts';
import type { History, Json, Operation } from '../../harness/core/model/types.ts';
import { type Checker, invalid, unknown, type Verdict, valid } from '../../harness/core/model/verdict.ts';
import { withProofs } from '../lib/with-proofs.ts';
import { append } from '../models/collections.ts';
import { models } from '../models/models.ts';

/** Strongest first. `sequential` and `regular` are not comparable. */
export const weakerLevels = ['sequential', 'regular', 'safe'] as const;
export type WeakerLevel = (typeof weakerLevels)[number];

export interface WeakerOptions {
  /** The level to check. Required. */
  readonly level: WeakerLevel;
  /** The name of the model, such as `register`. Required. */
  readonly model: string;
  /** The initial value of the object. Default: the model's. */
  readonly initial?: Json;
  /** The search budget for `sequential`, in configurations. Default: that of porcupine-ts. */
  readonly configurations?: number;
}

const configurationsPerProof = 2_000;

export function weakConsistency(options: WeakerOptions): Checker {
  const check = options.level === 'sequential' ? sequential : register;
  return withProofs(
    { name: options.level, check: (history) => check(history, options) },
    { recheck: (history) => check(history, { ...options, configurations: configurationsPerProof }) },
  );
}

function sequential({ operations }: History, { model: name, initial, configurations }: WeakerOptions): Verdict {
  const base = Object.hasOwn(models, name) ? models[name] : undefined;
  const adapter = initial === undefined ? base : base?.startingWith?.(initial);
  const other = operations.find(({ action }) => adapter?.actions.includes(action) !== true);
  if (adapter === undefined || other !== undefined) {
    return unknown('sequential', `the model ${name} does not support ${other?.action ?? 'this history'}`);
  }
  const keyOf = (index: number): string => operations[index]?.key ?? '';
  const hasKeys = operations.some(({ key }) => key !== undefined);
  return adapter.ask(operations, (model, calls, indices): Verdict => {
    const keyed = calls.map((call, at) => ({ ...call, input: { key: keyOf(indices[at] ?? -1), input: call.input } }));
    const options = { budget: { configurations } };
    const result = hasKeys ? checkSequential(perKey(model), keyed, options) : checkSequential(model, calls, options);
    if (result.verdict === 'unknown') return unknown('sequential', result.reason);
    if (result.verdict === 'valid') return valid('sequential', `${calls.length} operations: sequentially consistent`);
    const { message, blocked } = result.counterexample;
    const stuck = blocked.map(({ operation }) => indices[operation] ?? -1);
    return invalid('sequential', [{ name: 'nonsequential', because: message, operations: stuck }], message);
  });
}

/** Lifts a model to one independent object per key. */
const perKey = <S, I, O>(model: Model<S, I, O>): Model<S, { readonly key: string; readonly input: I }, O> => ({
  name: model.name,
  init: model.init,
  step: (state, { input }, output) => model.step(state, input, output),
  partition: ({ key, input }) => (model.partition ? JSON.stringify([key, model.partition(input)]) : key),
  ...(model.readOnly && { readOnly: ({ input }, output) => model.readOnly?.(input, output) ?? false }),
  ...(model.key && { key: (state: S) => model.key?.(state) as string | number }),
  ...(model.supposeLost && { supposeLost: ({ input }) => model.supposeLost?.(input) }),
  describe: ({ key, input }, output) =>
    `${model.describe?.(input, output) ?? describeOperation(input, output)} of ${JSON.stringify(key)}`,
  ...(model.describeState && { describeState: (state: S) => model.describeState?.(state) as string }),
});

function register({ operations }: History, { level, initial = null }: WeakerOptions): Verdict {
  const other = operations.find(({ action }) => action !== 'read' && action !== 'write');
  if (other !== undefined) return unknown(level, `${level} registers have only reads and writes, not ${other.action}`);
  const check = level === 'regular' ? checkRegular : checkSafe;
  const anomalies = [...byKey(operations.filter(({ completion }) => completion.type !== 'fail'))].flatMap((group) =>
    check<Json>(group.map(registerOperation), { initial }).violations.map(({ read, overwrittenBy, message }) => ({
      name: level === 'regular' ? 'irregular-read' : 'unsafe-read',
      because: message,
      operations: [read, ...(overwrittenBy === undefined ? [] : [overwrittenBy])].map((at) => group[at]?.index ?? -1),
    })),
  );
  const counted = `${operations.length} operations`;
  const [first] = anomalies;
  return first === undefined
    ? valid(level, `${counted}: a ${level} register`)
    : invalid(
        level,
        anomalies,
        `${counted}: ${anomalies.length} reads are impossible in a ${level} register. ${first.because}`,
      );
}

/** Groups operations by key, and keeps their order. */
export function byKey(operations: readonly Operation[]): Iterable<readonly Operation[]> {
  const groups = new Map<string | undefined, Operation[]>();
  for (const operation of operations) append(groups, operation.key, operation);
  return groups.values();
}

export function registerOperation({ process, action, input, calledAt, returnedAt, completion }: Operation) {
  const call: RegisterInput<Json> = action === 'read' ? { action } : { action: 'write', value: input };
  const returned = completion.type === 'ok' && returnedAt !== undefined;
  return {
    process,
    input: call,
    call: calledAt,
    ...(returned ? { return: returnedAt, output: completion.output } : {}),
  };
}
