/** Reads a history file of any supported format. */
import { type History, type Operation, unknownNode } from '../../harness/core/model/types.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { detectFormat, type Format, formats, readers, readForeign } from '../../harness/histories/formats/detect.ts';
import { withoutDrains } from '../../harness/histories/formats/drains.ts';
import { type Bytes, type Chunking, largeTextOf } from '../../harness/histories/formats/large-file.ts';
import { readOwn } from '../../harness/histories/formats/own.ts';
import type { ParsedHistory } from '../../harness/histories/formats/pairing.ts';
import { isGzip, largest, sourceOf, tooManyBytes, unpacked } from '../../harness/histories/formats/source.ts';
import { modelNoted } from '../../harness/histories/formats/write-edn.ts';
import { type ActionMap, mapActions } from './map-actions.ts';

export interface ReadOptions extends Chunking {
  /** Default: detected from the content. */
  readonly format?: Format;
  /** Whether every value in the file is `[key value]`. */
  readonly independent?: boolean;
  readonly actionMap?: ActionMap;
}

export interface LoadedHistory {
  readonly history: History;
  readonly format: Format;
  /** The reason why the history cannot be checked. */
  readonly note?: string;
  /** Describes a truncated last line that was ignored. */
  readonly torn?: string;
}

/** @throws HarnessError (`bad-input`) with the file and line. */
export function readAnyFormat(bytes: Bytes, file: string, options: ReadOptions): LoadedHistory {
  const loaded = parse(bytes, file, options);
  if (options.actionMap === undefined) return loaded;
  const history = mapActions(loaded.history, options.actionMap, file);
  const { operations, note } = withoutDrains([...history.operations]);
  return { ...loaded, history: { ...history, operations }, ...defined({ note }) };
}

function parse(given: Bytes, file: string, options: ReadOptions): LoadedHistory {
  const { independent = false } = options;
  const isPacked = given.length > 1 && isGzip(given.subarray(0, 2));
  const bytes = isPacked ? unpacked(whole(given, file), file) : given;
  const large = largeTextOf(bytes, file, options);
  if (large !== undefined && (options.format ?? large.format) === large.format) {
    const { format, head, chunks } = large;
    if (format === 'pitchpole') return { format, ...readOwn(chunks, file) };
    return imported(readers[format](chunks, file, { independent }), format, file, head);
  }
  const source = sourceOf(whole(bytes, file), file);
  const format = options.format ?? (source.kind === 'text' ? detectFormat(source.text, file) : source.kind);
  if (format === 'pitchpole') {
    if (source.kind !== 'text') {
      throw new HarnessError({
        code: 'bad-input',
        message: `${file} is binary, but the pitchpole format is JSON lines.`,
        hint: 'Omit --format to detect the format.',
      });
    }
    return { format, ...readOwn(source.text, file) };
  }
  const text = source.kind === 'text' ? source.text : '';
  return imported(readForeign(source, format, file, { independent }), format, file, text);
}

function whole(bytes: Bytes, file: string): Uint8Array {
  if (bytes.length > largest) throw tooManyBytes(file);
  return bytes.subarray(0, bytes.length);
}

function imported(parsed: ParsedHistory, format: Format, file: string, head: string): LoadedHistory {
  const { operations, note, timeless } = parsed;
  const model = format === 'edn' ? modelNoted(head) : undefined;
  const facts = { format, ...(timeless === true ? { timeless } : {}) };
  return { format, history: historyOf(operations, file, { facts, ...defined({ model }) }), ...defined({ note }) };
}

/** The format in which the history was recorded, before any `convert`. It decides what a failure and a nil mean. */
export function originOf({ header }: History, format: Format): Format {
  if (format !== 'pitchpole') return format;
  const origin = formats.find((name) => name === header.facts?.format);
  // Older versions of `convert` did not record the origin. Their files have no workload and no model.
  return origin ?? (header.workload === 'unknown' && header.model === undefined ? 'edn' : format);
}

export const isJepsenFormat = (format: Format): boolean =>
  format === 'edn' || format === 'json' || format === 'jepsen-txt';

function historyOf(
  operations: readonly Operation[],
  file: string,
  extra: Pick<History['header'], 'facts' | 'model'>,
): History {
  const [nodes, processes] = [new Set<string>(), new Set<number>()];
  let endedAt = 0;
  for (const { node, process, calledAt, returnedAt } of operations) {
    if (node !== unknownNode) nodes.add(node);
    processes.add(process);
    endedAt = Math.max(endedAt, returnedAt ?? calledAt);
  }
  return {
    header: {
      pitchpole: 2,
      target: file,
      world: 'sim',
      seed: 0,
      variant: {},
      nodes: [...nodes],
      concurrency: processes.size,
      workload: 'unknown',
      schedule: [],
      ...extra,
    },
    operations,
    faults: [],
    observations: [],
    events: [],
    messages: [],
    endedAt,
    complete: true,
  };
}
