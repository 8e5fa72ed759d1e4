/**
 * `pitchpole check`: checks stored histories and prints one line per file, with the verdict and the consistency levels that
 * still hold. A file that cannot be read to its end gets no verdict.
 */
import type { ChalkInstance } from 'chalk';
import type { Context } from '../../controller/context.ts';
import type { Json } from '../../harness/core/model/types.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { exitCodes, HarnessError } from '../../harness/core/util/errors.ts';
import { formatNamed, historyAt } from '../files.ts';
import type { CheckOptions, CheckResult, RegistryOf } from '../history-check/check-history.ts';
import { inputAt } from '../history-check/input.ts';
import { knownLevel, knownModel } from '../history-check/levels.ts';
import { parseActionMap } from '../history-check/map-actions.ts';
import { OutOfMemoryError, runGuarded } from '../history-check/memory-guard.ts';
import { storedHistory } from '../stored-history.ts';

interface Flags {
  readonly model?: string;
  readonly consistency?: string;
  readonly format?: string;
  readonly initial?: string;
  readonly independent?: boolean;
  readonly mapAction?: readonly string[];
  readonly certificate?: boolean;
  readonly json?: boolean;
  readonly config?: string;
}

type FileResult =
  CheckResult | { readonly file: string; readonly verdict: 'unreadable' | 'unknown'; readonly because: string };

export async function check(context: Context, paths: readonly string[], flags: Flags): Promise<number> {
  const { folder } = context;
  const options = optionsOf(flags);
  let opened: RegistryOf | undefined;
  const registry: RegistryOf = async (header) => {
    opened ??= (await import('../history-check/jobs.ts')).registriesIn(folder, flags.config);
    return opened(header);
  };
  const { colors: level } = context.stdout;
  const chalk = level === 0 ? undefined : new (await import('chalk')).Chalk({ level });
  const results: FileResult[] = [];
  for (const path of paths) {
    let file = path;
    let result: FileResult;
    try {
      file = historyAt(folder, await storedHistory(context, path, flags.config));
      const input = inputAt(folder, file);
      result = await runGuarded(
        context,
        { kind: 'check', input, file, folder, config: flags.config, options },
        registry,
      );
      if (result.torn !== undefined) context.stderr.write(`${file}: ${result.torn}\n`);
    } catch (error) {
      // A bad file affects only its own result. A bad flag ends the command.
      if (!(error instanceof HarnessError) || error.code !== 'bad-input') throw error;
      const verdict = error instanceof OutOfMemoryError ? 'unknown' : 'unreadable';
      result = { file, verdict, because: `${error.message} ${error.hint}` };
    }
    results.push(result);
    if (!flags.json) print(context, result, flags.certificate === true, chalk);
  }
  if (flags.json) context.stdout.write(`${JSON.stringify({ files: results }, null, 2)}\n`);
  return exitCodeOf(results);
}

function optionsOf({ model, consistency, format, initial, independent, mapAction, certificate }: Flags): CheckOptions {
  return {
    ...(model === undefined ? {} : { model: knownModel(model) }),
    ...(consistency === undefined ? {} : { consistency: knownLevel(consistency) }),
    ...(format === undefined ? {} : { format: formatNamed(format) }),
    ...(initial === undefined ? {} : { initial: parseInitial(initial) }),
    ...defined({ independent, certificate, actionMap: mapAction && parseActionMap(mapAction, model) }),
  };
}

const colors = { valid: 'green', unknown: 'yellow', invalid: 'red', unreadable: 'magenta' } as const;

function print({ stdout }: Context, result: FileResult, certificate: boolean, chalk?: ChalkInstance): void {
  const { file, verdict, because } = result;
  const label = verdict.padEnd(10);
  stdout.write(`${chalk?.[colors[verdict]](label) ?? label} ${file}  ${chalk?.dim(because) ?? because}\n`);
  if (!certificate || !('verdicts' in result)) return;
  for (const line of certificateLines(result)) stdout.write(`           ${line}\n`);
}

interface KeyedOperations {
  readonly key?: string;
  readonly operations: readonly number[];
}

interface Details {
  readonly certificate?: { readonly orders?: readonly KeyedOperations[]; readonly cores?: readonly KeyedOperations[] };
}

/** One line per order, core or anomaly. Operations are identified by their index in the history. */
function* certificateLines({ verdicts }: CheckResult): Generator<string> {
  const prefix = (key: string | undefined): string => (key === undefined ? '' : `${key}: `);
  for (const { details, anomalies, checker } of verdicts) {
    const { orders = [], cores = [] } = (details as Details | undefined)?.certificate ?? {};
    for (const { key, operations } of orders) yield `${prefix(key)}in this order: ${operations.join(' ')}`;
    for (const { key, operations } of cores) yield `${prefix(key)}these alone have no order: ${operations.join(' ')}`;
    if (cores.length > 0) continue;
    for (const { name, because, operations } of anomalies) {
      const indices = operations.length === 0 ? '' : `, operations ${operations.join(' ')}`;
      yield `${checker}: ${name}${indices}: ${because}`;
    }
  }
}

function exitCodeOf(results: readonly FileResult[]): number {
  const has = (verdict: FileResult['verdict']): boolean => results.some((result) => result.verdict === verdict);
  if (has('unreadable')) return exitCodes['bad-input'];
  if (has('invalid')) return 1;
  return has('unknown') ? 2 : 0;
}

/** Accepts JSON, `nil`, and a string whose quotes the shell has removed (empty, or a single word). */
function parseInitial(text: string): Json {
  if (text === 'nil') return null;
  if (text === '' || (/^[\p{L}_][\p{L}\p{N}_-]*$/u.test(text) && !['null', 'true', 'false'].includes(text)))
    return text;
  try {
    return JSON.parse(text) as Json;
  } catch (cause) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `--initial does not take \`${text}\`.`,
      hint: 'Pass a JSON value, such as 0, null or "a".',
      cause,
    });
  }
}
