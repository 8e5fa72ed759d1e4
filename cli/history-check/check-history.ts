/**
 * Checks one history file: reads it, chooses the model, and returns the verdict.
 *
 * The meaning of a failed compare-and-set and of a register read of nil depends on the origin of the file. In Jepsen's etcd
 * logs, as Porcupine reads them, a failed compare-and-set observed another value. In Knossos it did not happen, and a read of
 * nil has an unknown value. The format sets the default, and `--model` overrides it.
 */

import type { Registry } from '../../controller/registry.ts';
import type { History, HistoryHeader, Json, Operation } from '../../harness/core/model/types.ts';
import { abstentionsOf, together } from '../../harness/core/model/verdict.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import type { Format } from '../../harness/histories/formats/detect.ts';
import type { Bytes } from '../../harness/histories/formats/large-file.ts';
import { modelsOf } from './guess-model.ts';
import { checkModel, type ModelResult, modelNames } from './levels.ts';
import { isJepsenFormat, originOf, type ReadOptions, readAnyFormat } from './read-history.ts';
import { withKeys } from './untagged-keys.ts';

export interface CheckOptions extends ReadOptions {
  /** One of `modelNames`. Default: inferred from the format, the header or the operations. */
  readonly model?: string;
  /** One of `levelNames`. Default: the strongest level of the model. */
  readonly consistency?: string;
  readonly initial?: Json;
  readonly certificate?: boolean;
}

/** Finds the definitions that a stored run needs. */
export type RegistryOf = (header: HistoryHeader) => Promise<Registry>;

export interface CheckResult extends ModelResult {
  readonly file: string;
  readonly format: Format;
  /** The model that was checked, if there was exactly one. */
  readonly model?: string;
  /** Describes a truncated last line that was ignored. */
  readonly torn?: string;
}

/**
 * @param registry Called only for pitchpole's own histories, whose patterns name their checkers.
 * @throws HarnessError (`bad-input`) with the file and line, if any part of the file is malformed.
 */
export async function checkHistory(
  bytes: Bytes,
  file: string,
  given: CheckOptions,
  registry: RegistryOf,
): Promise<CheckResult> {
  const { history, format, note, torn } = readAnyFormat(bytes, file, given);
  const about = { file, format, ...defined({ torn }) };
  if (note !== undefined) return { ...about, verdict: 'unknown', because: `${note}.`, verdicts: [] };
  const origin = originOf(history, format);
  // The tools that write these formats include session order in causal consistency, under either name.
  const hasSessions = origin === 'plume' || origin.startsWith('dbcop');
  const options = hasSessions && given.consistency === 'causal-cerone' ? { ...given, consistency: 'causal' } : given;
  if (origin === 'pitchpole' && options.model === undefined && options.consistency === undefined) {
    const verdicts = (await import('./stored-run.ts')).checkStoredRun(history, await registry(history.header));
    const verdict = together(verdicts);
    const decisive = verdicts.find(({ valid, abstained }) => valid === verdict && !abstained);
    const reasons = [...(decisive === undefined ? [] : [decisive.summary]), ...abstentionsOf(verdicts)];
    const clauses = reasons.map((reason, index) => (index < reasons.length - 1 ? reason.replace(/\.$/, '') : reason));
    return { ...about, verdict, because: clauses.join('; '), verdicts };
  }
  const named = options.model ?? (origin === 'pitchpole' ? undefined : history.header.model);
  const keyed = origin === 'pitchpole' ? history : (withKeys(history) ?? history);
  if (named !== undefined) return { ...about, model: named, ...checkModel(keyed, { ...options, model: named }) };
  const [model, alternative] = modelsOf(origin, keyed);
  if (model === undefined) {
    const actions = [...new Set(history.operations.map(({ action }) => action))].slice(0, 10).join(', ');
    throw new HarnessError({
      code: 'bad-input',
      message: `${file}: cannot infer a model from the actions ${actions}.`,
      hint: `Rename them with --map-action (such as write-set=add), or pass --model with one of ${modelNames.join(', ')}.`,
    });
  }
  const result =
    model === 'cas-register' && isJepsenFormat(origin)
      ? checkLikeKnossos(keyed, options, model)
      : checkModel(keyed, { ...options, model });
  const isSettled = result.verdict === 'valid' || alternative === undefined || options.consistency !== undefined;
  if (isSettled || options.initial !== undefined) return { ...about, model, ...result };
  return { ...about, ...compareModels(keyed, result, model, alternative) };
}

/** Ignores reads of nil, as Knossos does for registers. They can hide a lost write, so the result mentions them. */
function checkLikeKnossos(history: History, options: CheckOptions, model: string): ModelResult {
  let count = 0;
  const operations = history.operations.map((operation): Operation => {
    const { action, completion } = operation;
    if (action !== 'read' || completion.type !== 'ok' || completion.output !== null) return operation;
    count++;
    return { ...operation, completion: { type: 'info', error: 'a read of nil' } };
  });
  const result = checkModel({ ...history, operations }, { ...options, model });
  if (count === 0) return result;
  const [reads, them] = count === 1 ? ['1 read of nil was', 'it'] : [`${count} reads of nil were`, 'them'];
  return withRemark(result, `${reads} ignored, as in Knossos; pass --model ${model} to check ${them}.`);
}

const withRemark = (result: ModelResult, remark: string): ModelResult => ({
  ...result,
  because: `${result.because.replace(/\.$/, '')}. ${remark}`,
});

/** A system must not fail for a guarantee that it may never have made: if two models fit and disagree, the user must choose. */
function compareModels(
  history: History,
  result: ModelResult,
  model: string,
  alternative: string,
): ModelResult & { readonly model?: string } {
  const other = checkModel(history, { model: alternative });
  // Without a drain, a linearizable queue can fail total-queue. The other alternatives follow from the stronger model.
  if (result.verdict === 'unknown' && other.verdict === 'invalid' && alternative !== 'total-queue') {
    return { model: alternative, ...other };
  }
  if (other.verdict !== 'valid') return { model, ...result };
  if (result.verdict === 'unknown' || (alternative === 'counter-bounds' && areAllConcurrent(history))) {
    return { model, ...withRemark(result, `It is valid with --model ${alternative}.`) };
  }
  return {
    verdict: 'unknown',
    because: `It is valid as ${alternative} but not as ${model}: choose with --model ${alternative} or --model ${model}. As ${model}: ${result.because}`,
    verdicts: result.verdicts,
  };
}

/** If all operations overlap, a counter's bounds admit every value from zero to the total, and passing them says too little. */
function areAllConcurrent({ operations }: History): boolean {
  const lastCall = operations.reduce((last, { calledAt }) => Math.max(last, calledAt), -Infinity);
  return operations.every(({ returnedAt = Infinity }) => returnedAt >= lastCall);
}
