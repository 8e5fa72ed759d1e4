/** Converts a history of any supported format to Jepsen's EDN or to pitchpole's JSON lines. */
import { jepsenWorkloads } from '../../checkers/models/jepsen-workloads.ts';
import { noSuch } from '../../controller/options/values.ts';
import { linesOf } from '../../harness/core/history/history.ts';
import type { History } from '../../harness/core/model/types.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import type { Format } from '../../harness/histories/formats/detect.ts';
import type { Bytes } from '../../harness/histories/formats/large-file.ts';
import { ednLinesOf } from '../../harness/histories/formats/write-edn.ts';
import { checkHistory, type RegistryOf } from './check-history.ts';
import { modelsOf } from './guess-model.ts';
import { isJepsenFormat, originOf, type ReadOptions, readAnyFormat } from './read-history.ts';

export interface ConvertOptions extends ReadOptions {
  readonly to: 'edn' | 'jsonl';
  /** Convert only the operations on this key. */
  readonly key?: string;
}

export interface Converted {
  readonly text: string;
  readonly warnings: readonly string[];
}

export async function convertHistory(
  bytes: Bytes,
  file: string,
  options: ConvertOptions,
  registry: RegistryOf,
): Promise<Converted> {
  const { history: whole, format, torn } = readAnyFormat(bytes, file, options);
  // `check` reports a truncated last line, but the converted file would hide it.
  if (torn !== undefined) {
    const hint = 'Remove that line to convert the rest.';
    throw new HarnessError({ code: 'bad-input', message: `${file}: ${torn}.`, hint });
  }
  const history = options.key === undefined ? whole : onlyKey(whole, options.key);
  if (options.to === 'jsonl') return { text: textOf(linesOf(history)), warnings: [] };
  const origin = originOf(history, format);
  const { text, warnings } = toEdn(history, origin);
  if (origin !== 'pitchpole' || options.key !== undefined) return { text, warnings };
  // EDN cannot represent node observations, leases or fault details, and some verdicts depend on them.
  const verdictOf = (content: Bytes): Promise<string> =>
    checkHistory(content, file, {}, registry).then(
      ({ verdict }) => verdict,
      () => 'unreadable',
    );
  const [before, after] = [await verdictOf(bytes), await verdictOf(new TextEncoder().encode(text))];
  if (before === after) return { text, warnings };
  const changed = `${file} is ${before}, but the converted history is ${after}: the verdict depends on data that EDN cannot represent.`;
  return { text, warnings: [...warnings, changed] };
}

const textOf = (lines: Iterable<string>): string => `${[...lines].join('\n')}\n`;

const keysOf = ({ operations }: History): string[] => [
  ...new Set(operations.flatMap(({ key }) => (key === undefined ? [] : [key]))),
];

/** The operations on one key, as the history of a single object. */
function onlyKey(history: History, key: string): History {
  const operations = history.operations.filter((operation) => operation.key === key);
  if (operations.length === 0) throw noSuch('key', key, keysOf(history));
  return { ...history, operations: operations.map(({ key: _, ...rest }, index) => ({ ...rest, index })) };
}

/** The model to note in the EDN file, so that `check` gives it the same verdict. */
function modelToNote(history: History, origin: Format): string | undefined {
  const { workload, model } = history.header;
  if (workload === 'set') return 'set-full';
  if (Object.hasOwn(jepsenWorkloads, workload)) return workload;
  return model ?? (isJepsenFormat(origin) ? undefined : (modelsOf(origin, history)[0] ?? modelsOf('edn', history)[0]));
}

function toEdn(history: History, origin: Format): Converted {
  const model = modelToNote(history, origin);
  const keys = keysOf(history);
  const [first = ''] = keys;
  const isSingleKey = keys.length === 1 && history.operations.every(({ key }) => key !== undefined);
  const needsSplitting = keys.length > 1 && (model === undefined || !Object.hasOwn(jepsenWorkloads, model));
  const warning = `There are ${keys.length} independent keys, but Knossos and elle-cli read one object per file. Pass \`--key ${first}\` to write one key.`;
  return {
    text: textOf(ednLinesOf(isSingleKey ? onlyKey(history, first) : history, model)),
    warnings: needsSplitting ? [warning] : [],
  };
}
