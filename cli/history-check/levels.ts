/**
 * Levels of consistency as `check` speaks of them: which there are, which checker decides each, and which is the strongest
 * that a history still has.
 *
 * Two families share the flag. Objects (registers, queues, locks) are linearizable or something weaker,
 * transactions are strict-serializable or something weaker; a level of the other family is an honest unknown.
 */

import { modelNames as elleModels, forbidden, isModel } from 'pitchpole/elle-ts';
import { linearizable } from '../../checkers/consistency/linearizable.ts';
import { type WeakerLevel, weaker, weakerLevels } from '../../checkers/consistency/weak-consistency.ts';
import { jepsenWorkloads, type WorkloadCheck } from '../../checkers/models/jepsen-workloads.ts';
import { models } from '../../checkers/models/models.ts';
import { transactional } from '../../checkers/transactions/transactional.ts';
import type { TransactionWorkload } from '../../checkers/transactions/transactions.ts';
import type { History, Json } from '../../harness/core/model/types.ts';
import { type Checker, unknown, type Validity, type Verdict } from '../../harness/core/model/verdict.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { noSuch } from '../options/values.ts';
import { hintAtFailures, hintAtInitial } from './hints.ts';

export interface Answer {
  readonly verdict: Validity;
  /** In one line: what was checked, what came out, and what still holds. */
  readonly because: string;
  /** The strongest levels that nothing in the history rules out. */
  readonly holds?: readonly string[];
  readonly verdicts: readonly Verdict[];
}

export interface Question {
  readonly model: string;
  readonly consistency?: string | undefined;
  readonly initial?: Json | undefined;
  readonly certificate?: boolean | undefined;
}

const workloads: readonly TransactionWorkload[] = ['list-append', 'rw-register'];

const objectLevels: readonly string[] = ['linearizable', ...weakerLevels];

/** Everything that `--model` takes. */
export const modelNames: readonly string[] = [...Object.keys(models), ...workloads, ...Object.keys(jepsenWorkloads)];

/** Elle's lattice also has models that no history of transactions could rule out; to find them kept would say nothing. */
const isTransactionLevel = (name: string): boolean => isModel(name) && forbidden([name]).size > 0;

/** Everything that `--consistency` takes; transactions' levels also by their other names in Elle, such as `PL-3`. */
export const levelNames: readonly string[] = [...objectLevels, ...elleModels.filter(isTransactionLevel)];

/** Throws a HarnessError (`bad-usage`) with what was meant, if it is none. */
export const knownModel = (name: string): string => known(name, modelNames, 'model');
export const knownLevel = (name: string): string =>
  isTransactionLevel(name) ? name : known(name, levelNames, 'level of consistency');

export function answer(history: History, question: Question): Answer {
  const plain = answerPlainly(history, question);
  const [verdict] = plain.verdicts;
  if (plain.verdict !== 'invalid' || verdict === undefined) return plain;
  const hints = [hintAtFailures(history, verdict)];
  const { model, initial } = question;
  if (initial === undefined && (model === 'rw-register' || models[model]?.startingWith !== undefined)) {
    const isValidFrom = (value: Json): boolean =>
      answerPlainly(history, { ...question, initial: value }).verdict === 'valid';
    hints.push(hintAtInitial(history, verdict, isValidFrom));
  }
  return { ...plain, because: [plain.because, ...hints.filter((hint) => hint !== undefined)].join(' ') };
}

function answerPlainly(history: History, question: Question): Answer {
  if (Object.hasOwn(jepsenWorkloads, question.model)) return answerForWorkload(history, question);
  const workload = workloads.find((name) => name === question.model);
  return workload === undefined
    ? answerForObject(history, question)
    : answerForTransactions(history, workload, question);
}

function answerForWorkload(history: History, { model, consistency, initial }: Question): Answer {
  const { checker, initial: meaning } = jepsenWorkloads[model] as WorkloadCheck;
  if (initial !== undefined && meaning === undefined) throw noInitial(model);
  const verdict =
    consistency === undefined
      ? checker(initial).check(history)
      : unknown(model, `${model} is one promise, and has no levels such as ${consistency}: leave out --consistency`);
  return { verdict: verdict.valid, because: verdict.summary, verdicts: [verdict] };
}

function answerForTransactions(
  history: History,
  workload: TransactionWorkload,
  { consistency, initial, certificate }: Question,
): Answer {
  const isScalar = typeof initial === 'number' || typeof initial === 'string';
  if (initial !== undefined && initial !== null && !(workload === 'rw-register' && isScalar)) throw noInitial(workload);
  if (consistency !== undefined && !isTransactionLevel(consistency)) {
    const verdict = unknown(workload, `${consistency} is a level of objects, and ${workload} is transactions`);
    return { verdict: verdict.valid, because: verdict.summary, verdicts: [verdict] };
  }
  const level = consistency === undefined ? {} : { consistency };
  const registers = isScalar ? { initialValue: initial } : {};
  const verdict = transactional({ workload, ...level, registers, certificate: certificate === true }).check(history);
  const { valid, summary, details } = verdict;
  const { strongest } = (details ?? {}) as { readonly strongest?: readonly string[] };
  return {
    verdict: valid,
    because: summary,
    ...defined({ holds: strongest }),
    verdicts: [verdict],
  };
}

/** After a conviction a guess at what else holds is worth this much; a level that was asked for gets the usual budget. */
const curiosity = 20_000;

function answerForObject(history: History, { model, consistency, initial, certificate }: Question): Answer {
  const level = consistency ?? 'linearizable';
  const start = initial === undefined ? {} : { initial };
  if (initial !== undefined && models[model]?.startingWith === undefined) {
    throw noInitial(model);
  }
  if (!objectLevels.includes(level)) {
    const verdict = unknown(level, `${level} is a level of transactions, and ${model} is one object: give --model`);
    return { verdict: verdict.valid, because: verdict.summary, verdicts: [verdict] };
  }
  const under = (name: string, configurations?: number): Checker => {
    if (name === 'linearizable')
      return linearizable({ model, ...start, ...(certificate === true ? { certificate } : {}) });
    return weaker({
      model,
      level: name as WeakerLevel,
      ...start,
      ...defined({ configurations }),
    });
  };
  const verdict = under(level).check(history);
  const { valid, summary } = verdict;
  if (valid === 'valid') return { verdict: valid, because: summary, holds: [level], verdicts: [verdict] };
  if (valid === 'unknown' || consistency !== undefined)
    return { verdict: valid, because: summary, verdicts: [verdict] };
  const also = weakerLevels.map((name) => under(name, curiosity).check(history));
  const right = also.filter((one) => one.valid === 'valid').map(({ checker }) => checker);
  // What is regular is safe.
  const holds = right.filter((name) => name !== 'safe' || !right.includes('regular'));
  const still =
    holds.length === 0
      ? 'It is nothing weaker either.'
      : `It is still ${holds.map((name) => inWords[name] ?? name).join(', and ')}.`;
  const sure = also.some((one) => one.valid === 'unknown') && holds.length === 0 ? '' : ` ${still}`;
  return {
    verdict: valid,
    because: `${summary}${sure}`,
    holds,
    verdicts: [verdict, ...also.filter((one) => one.valid === 'valid')],
  };
}

const inWords: Readonly<Record<string, string>> = {
  sequential: 'sequentially consistent',
  regular: 'a regular register',
  safe: 'a safe register',
};

function known(name: string, all: readonly string[], what: string): string {
  if (all.includes(name)) return name;
  throw noSuch(what, name, all);
}

const noInitial = (model: string): HarnessError =>
  new HarnessError({
    code: 'bad-usage',
    message: `The model ${model} has no initial value that could be another.`,
    hint: 'Leave out --initial.',
  });
