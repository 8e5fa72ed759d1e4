/**
 * `pitchpole convert`: a history of any format that we read, written as Jepsen's EDN or as our JSON lines.
 *
 * A last line that was cut off is left out of what `check` judges, and that is told; but a conversion would
 * hide it, so such a history is refused.
 */
import { jepsenWorkloads } from '../../checkers/models/jepsen-workloads.ts';
import { linesOf } from '../../harness/core/history/history.ts';
import type { History } from '../../harness/core/model/types.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { ednLinesOf } from '../../harness/histories/formats/write-edn.ts';
import type { Context } from '../context.ts';
import { formatNamed, historyAt, readBytes, writeText } from '../files.ts';
import { judge, originOf, type Read, readAny } from '../history-check/check-history.ts';
import { modelOf } from '../history-check/guess-model.ts';
import { openProject } from '../lookup.ts';
import { choice, noSuch } from '../options/values.ts';
import type { Registry } from '../registry.ts';

interface Flags {
  readonly to: string;
  readonly output?: string;
  readonly format?: string;
  readonly independent?: boolean;
  readonly key?: string;
}

export async function convert(context: Context, path: string, flags: Flags): Promise<number> {
  const to = choice('edn', 'jsonl')(flags.to, '--to');
  const file = historyAt(context.folder, path);
  const bytes = readBytes(context.folder, file);
  const read = readAny(bytes, file, {
    ...(flags.format === undefined ? {} : { format: formatNamed(flags.format) }),
    independent: flags.independent === true,
  });
  if (read.torn !== undefined) {
    const hint = 'Remove that line, and the rest is converted.';
    throw new HarnessError({ code: 'bad-input', message: `${file}: ${read.torn}.`, hint });
  }
  const history = flags.key === undefined ? read.history : ofKey(read.history, flags.key);
  const lines = to === 'edn' ? asJepsen(context, history, read) : linesOf(history);
  const text = `${[...lines].join('\n')}\n`;
  if (flags.output === undefined) context.stdout.write(text);
  else writeText(context.folder, flags.output, text);
  const isOurs = to === 'edn' && flags.key === undefined && originOf(read.history, read.format) === 'pitchpole';
  if (isOurs) await tellWhatIsLost(context, file, bytes, text);
  return 0;
}

/** What nodes said of themselves, leases and faults are not in EDN, and some verdicts rest on them. */
async function tellWhatIsLost(context: Context, file: string, bytes: Uint8Array, text: string): Promise<void> {
  const registry = async (): Promise<Registry> => (await openProject(context.folder, undefined)).registry;
  const verdictOf = (what: Uint8Array): Promise<string> =>
    judge(what, file, {}, registry).then(
      ({ verdict }) => verdict,
      () => 'unreadable',
    );
  const [before, after] = [await verdictOf(bytes), await verdictOf(new TextEncoder().encode(text))];
  if (before === after) return;
  context.stderr.write(
    `${file} is ${before}, and what was written is ${after}: the verdict rests on more than operations, for which EDN has no place.\n`,
  );
}

const keysOf = ({ operations }: History): string[] => [
  ...new Set(operations.flatMap(({ key }) => (key === undefined ? [] : [key]))),
];

/** Only what was done to one key, as the object that it is. */
function ofKey(history: History, key: string): History {
  const operations = history.operations.filter((operation) => operation.key === key);
  if (operations.length === 0) throw noSuch('key', key, keysOf(history));
  return { ...history, operations: operations.map(({ key: _, ...rest }, index) => ({ ...rest, index })) };
}

/** What a history of ours is judged by when only its operations are left. */
function promiseOf({ workload, model }: History['header']): string | undefined {
  if (workload === 'set') return 'set-full';
  return Object.hasOwn(jepsenWorkloads, workload) ? workload : model;
}

function asJepsen({ stderr }: Context, history: History, { format }: Read): Iterable<string> {
  const origin = originOf(history, format);
  const isJepsens = origin === 'edn' || origin === 'json' || origin === 'jepsen-txt';
  const known = promiseOf(history.header);
  const model = known ?? (isJepsens ? undefined : (modelOf(origin, history) ?? modelOf('edn', history)));
  const keys = keysOf(history);
  const [only = ''] = keys;
  if (keys.length > 1 && (model === undefined || !Object.hasOwn(jepsenWorkloads, model))) {
    stderr.write(
      `There are ${keys.length} independent keys, and Knossos and elle-cli read one object a file: \`--key ${only}\` writes one.\n`,
    );
  }
  const isOne = keys.length === 1 && history.operations.every(({ key }) => key !== undefined);
  return ednLinesOf(isOne ? ofKey(history, only) : history, model);
}
