/**
 * The models and consistency levels of `check`: their names, the checker for each, and the strongest level that a history
 * satisfies.
 *
 * `--consistency` covers two families. Objects (registers, queues, locks) are linearizable or weaker, and transactions are
 * strict-serializable or weaker. A level of the wrong family gives an unknown verdict.
 */

import { modelNames as elleModels, forbidden, isModel } from 'pitchpole/elle-ts';
import { linearizable } from '../../checkers/consistency/linearizable.ts';
import { type WeakerLevel, weakConsistency, weakerLevels } from '../../checkers/consistency/weak-consistency.ts';
import { jepsenWorkloads, type WorkloadCheck } from '../../checkers/models/jepsen-workloads.ts';
import { models } from '../../checkers/models/models.ts';
import { transactional } from '../../checkers/transactions/transactional.ts';
import type { TransactionWorkload } from '../../checkers/transactions/transactions.ts';
import { noSuch } from '../../controller/options/values.ts';
import type { History, Json } from '../../harness/core/model/types.ts';
import { type Checker, unknown, type Validity, type Verdict } from '../../harness/core/model/verdict.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { failedWriteHint, initialValueHint } from './hints.ts';

export interface ModelResult {
  readonly verdict: Validity;
  /** One line: what was checked, the outcome, and the levels that still hold. */
  readonly because: string;
  /** The strongest levels that the history does not rule out. */
  readonly holds?: readonly string[];
  readonly verdicts: readonly Verdict[];
}

export interface ModelOptions {
  readonly model: string;
  readonly consistency?: string | undefined;
  readonly initial?: Json | undefined;
  readonly certificate?: boolean | undefined;
}

const transactionWorkloads: readonly TransactionWorkload[] = ['list-append', 'rw-register'];

const objectLevels: readonly string[] = ['linearizable', ...weakerLevels];

/** The values of `--model`. */
export const modelNames: readonly string[] = [
  ...Object.keys(models),
  ...transactionWorkloads,
  ...Object.keys(jepsenWorkloads),
];

export function actionsOf(model: string): readonly string[] {
  const actions = (models[model] ?? jepsenWorkloads[model])?.actions ?? ['txn'];
  return model === 'queue' ? [...actions, 'drain'] : actions;
}

/** Elle's lattice includes models that forbid no anomaly of a transaction history. They would always pass. */
const isTransactionLevel = (name: string): boolean => isModel(name) && forbidden([name]).size > 0;

/** The values of `--consistency`. Elle's aliases, such as `PL-3`, are accepted too. */
export const levelNames: readonly string[] = [...objectLevels, ...elleModels.filter(isTransactionLevel)];

/** @throws HarnessError (`bad-usage`) with a suggestion, if there is no such model. */
export function knownModel(name: string): string {
  if (!modelNames.includes(name)) throw noSuch('model', name, modelNames);
  return name;
}

/** @throws HarnessError (`bad-usage`) with a suggestion, if there is no such level. */
export function knownLevel(name: string): string {
  if (!isTransactionLevel(name) && !levelNames.includes(name)) throw noSuch('level of consistency', name, levelNames);
  return name;
}

/** Checks a history against one model. An invalid result includes hints about likely recording mistakes. */
export function checkModel(history: History, options: ModelOptions): ModelResult {
  const result = checkWithoutHints(history, options);
  const [verdict] = result.verdicts;
  if (result.verdict !== 'invalid' || verdict === undefined) return result;
  const hints = [failedWriteHint(history, verdict)];
  const { model, initial } = options;
  if (model === 'bank' && verdict.anomalies.some(({ name }) => name === 'negative-value')) {
    hints.push('If the test allows negative balances, pass --model bank-negative-balances.');
  }
  if (initial === undefined && (model === 'rw-register' || models[model]?.startingWith !== undefined)) {
    // Naming the level skips the weaker ones.
    const consistency = options.consistency ?? (model === 'rw-register' ? undefined : 'linearizable');
    const isValidFrom = (value: Json): boolean =>
      checkWithoutHints(history, { ...options, initial: value, consistency }).verdict === 'valid';
    hints.push(initialValueHint(history, verdict, isValidFrom));
  }
  return { ...result, because: [result.because, ...hints.filter((hint) => hint !== undefined)].join(' ') };
}

function checkWithoutHints(history: History, options: ModelOptions): ModelResult {
  if (Object.hasOwn(jepsenWorkloads, options.model)) return checkWorkload(history, options);
  const workload = transactionWorkloads.find((name) => name === options.model);
  return workload === undefined ? checkObject(history, options) : checkTransactions(history, workload, options);
}

const resultOf = (verdict: Verdict, holds?: readonly string[]): ModelResult => ({
  verdict: verdict.valid,
  because: verdict.summary,
  ...defined({ holds }),
  verdicts: [verdict],
});

const unknownAction = (model: string, action: string): ModelResult =>
  resultOf(
    unknown(
      model,
      `the model ${model} has no action \`${action}\`: rename it with --map-action ${action}=<${actionsOf(model).join('|')}>`,
    ),
  );

function checkWorkload(history: History, { model, consistency, initial }: ModelOptions): ModelResult {
  const workload = jepsenWorkloads[model] as WorkloadCheck;
  if (initial !== undefined && workload.initial === undefined) throw noInitial(model);
  if (consistency !== undefined) {
    return resultOf(
      unknown(model, `${model} checks one invariant and has no level ${consistency}: omit --consistency`),
    );
  }
  const verdict = workload.checker(initial).check(history);
  // Like Jepsen, these checkers ignore extra actions. But if their main action is absent, it probably has another name.
  const extra = history.operations.find(({ action }) => !workload.actions.includes(action));
  const hasMainAction = history.operations.some(({ action }) => action === workload.actions[0]);
  if (verdict.valid === 'valid' || extra === undefined || hasMainAction) return resultOf(verdict);
  return unknownAction(model, extra.action);
}

function checkTransactions(
  history: History,
  workload: TransactionWorkload,
  { consistency, initial, certificate = false }: ModelOptions,
): ModelResult {
  const isScalar = typeof initial === 'number' || typeof initial === 'string';
  if (initial !== undefined && initial !== null && !(workload === 'rw-register' && isScalar)) throw noInitial(workload);
  if (consistency !== undefined && !isTransactionLevel(consistency)) {
    return resultOf(unknown(workload, `${consistency} applies to single objects, but ${workload} has transactions`));
  }
  const registers = isScalar ? { initialValue: initial } : {};
  const verdict = transactional({ workload, ...defined({ consistency }), registers, certificate }).check(history);
  const { strongest } = (verdict.details ?? {}) as { readonly strongest?: readonly string[] };
  return resultOf(verdict, strongest);
}

/** The search budget, in configurations, for the weaker levels that are tried after a violation. */
const weakerLevelBudget = 20_000;

function checkObject(
  history: History,
  { model, consistency, initial, certificate = false }: ModelOptions,
): ModelResult {
  const level = consistency ?? 'linearizable';
  if (initial !== undefined && models[model]?.startingWith === undefined) throw noInitial(model);
  if (!objectLevels.includes(level)) {
    return resultOf(unknown(level, `${level} applies to transactions, but ${model} is a single object: pass --model`));
  }
  const start = initial === undefined ? {} : { initial };
  const checkerFor = (name: string, configurations?: number): Checker =>
    name === 'linearizable'
      ? linearizable({ model, ...start, certificate })
      : weakConsistency({ model, level: name as WeakerLevel, ...start, ...defined({ configurations }) });
  // `linearizable` rejects an unknown action itself, so a valid history is spared this pass.
  const known = level === 'linearizable' ? checkerFor(level).check(history) : undefined;
  if (known === undefined || known.valid === 'unknown') {
    const actions = actionsOf(model);
    const extra = history.operations.find(({ action }) => !actions.includes(action));
    if (extra !== undefined && Object.hasOwn(models, model)) return unknownAction(model, extra.action);
  }
  const verdict = known ?? checkerFor(level).check(history);
  if (verdict.valid === 'valid') return resultOf(verdict, [level]);
  if (verdict.valid === 'unknown' || consistency !== undefined) return resultOf(verdict);
  const weakerVerdicts = weakerLevels.map((name) =>
    name === 'sequential' && isBeyondBudget(history)
      ? unknown(name, 'too many updates to search for an order')
      : checkerFor(name, weakerLevelBudget).check(history),
  );
  const passed = weakerVerdicts.filter(({ valid }) => valid === 'valid');
  const names = passed.map(({ checker }) => checker);
  // Regular implies safe.
  const holds = names.filter((name) => name !== 'safe' || !names.includes('regular'));
  const isDecided = weakerVerdicts.every(({ valid }) => valid !== 'unknown');
  const remark =
    holds.length > 0
      ? ` It is still ${holds.map((name) => descriptions[name] ?? name).join(', and ')}.`
      : isDecided
        ? ' No weaker level holds either.'
        : '';
  return { verdict: 'invalid', because: `${verdict.summary}${remark}`, holds, verdicts: [verdict, ...passed] };
}

/** An order needs a configuration for each update. If there are more than the budget, preparing the search is wasted. */
function isBeyondBudget({ operations }: History): boolean {
  let updates = 0;
  for (const { action, completion } of operations) {
    if (completion.type === 'ok' && action !== 'read' && action !== 'get') updates++;
  }
  return updates > 2 * weakerLevelBudget;
}

const descriptions: Readonly<Record<string, string>> = {
  sequential: 'sequentially consistent',
  regular: 'a regular register',
  safe: 'a safe register',
};

const noInitial = (model: string): HarnessError =>
  new HarnessError({
    code: 'bad-usage',
    message: `The model ${model} has no configurable initial value.`,
    hint: 'Omit --initial.',
  });
