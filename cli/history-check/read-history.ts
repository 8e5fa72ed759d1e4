/** Reads a history file of any supported format. */
import { type History, type Operation, unknownNode } from '../../harness/core/model/types.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { detectFormat, type Format, formats, readForeign } from '../../harness/histories/formats/detect.ts';
import { withoutDrains } from '../../harness/histories/formats/drains.ts';
import { refuseDeepJson } from '../../harness/histories/formats/json-survey.ts';
import { readOwn } from '../../harness/histories/formats/own.ts';
import { sourceOf } from '../../harness/histories/formats/source.ts';
import { modelNoted } from '../../harness/histories/formats/write-edn.ts';
import { type ActionMap, mapActions } from './map-actions.ts';

export interface ReadOptions {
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
export function readAnyFormat(bytes: Uint8Array, file: string, options: ReadOptions): LoadedHistory {
  const loaded = parse(bytes, file, options);
  if (options.actionMap === undefined) return loaded;
  const history = mapActions(loaded.history, options.actionMap, file);
  const { operations, note } = withoutDrains([...history.operations]);
  return { ...loaded, history: { ...history, operations }, ...defined({ note }) };
}

function parse(bytes: Uint8Array, file: string, options: ReadOptions): LoadedHistory {
  const source = sourceOf(bytes, file);
  const format = options.format ?? (source.kind === 'text' ? detectFormat(source.text, file) : source.kind);
  if (format === 'pitchpole') {
    if (source.kind !== 'text') {
      throw new HarnessError({
        code: 'bad-input',
        message: `${file} is binary, but the pitchpole format is JSON lines.`,
        hint: 'Omit --format to detect the format.',
      });
    }
    refuseDeepJson(source.text, file);
    return { format, ...readOwn(source.text, file) };
  }
  const { independent = false } = options;
  const { operations, note, timeless } = readForeign(source, format, file, { independent });
  const model = format === 'edn' && source.kind === 'text' ? modelNoted(source.text) : undefined;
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
  return {
    header: {
      pitchpole: 1,
      target: file,
      world: 'sim',
      seed: 0,
      variant: {},
      nodes: [...new Set(operations.map(({ node }) => node))].filter((node) => node !== unknownNode),
      concurrency: new Set(operations.map(({ process }) => process)).size,
      workload: 'unknown',
      schedule: [],
      ...extra,
    },
    operations,
    faults: [],
    observations: [],
    events: [],
    messages: [],
    endedAt: operations.reduce((latest, { calledAt, returnedAt }) => Math.max(latest, returnedAt ?? calledAt), 0),
    complete: true,
  };
}
