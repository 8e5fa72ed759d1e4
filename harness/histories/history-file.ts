/**
 * Reads and writes history files: JSON lines, one event per line, appended during the run.
 *
 * The last line may be truncated ("torn") if the writer was killed. That is reported but is not an error. Any other malformed
 * line is an error, reported with the file, line and field.
 */

import { closeSync, mkdirSync, openSync, readFileSync, writeFileSync, writeSync } from 'node:fs';
import { dirname } from 'node:path';
import { type Builder, createBuilder } from '../core/history/builder.ts';
import type { HistoryLine } from '../core/history/history.ts';
import type { Fault, History, HistoryHeader, Json } from '../core/model/types.ts';
import { defined } from '../core/util/defined.ts';
import { HarnessError } from '../core/util/errors.ts';
import { forEachLine } from './json-lines.ts';
import { excerpt, problemOf } from './line-schema.ts';
import { createSharing, type Share } from './sharing.ts';
import type { Text } from './text.ts';
import { upgradeHistory, upgradeLine } from './upgrade/history.ts';

export interface ReadHistory {
  readonly history: History;
  /** Describes the truncated last line, if there is one. */
  readonly torn?: string;
}

/** @throws HarnessError (`bad-input`) if the file cannot be read or is not a history. */
export function readHistory(file: string): ReadHistory {
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException;
    const message = `\`${file}\` cannot be read: ${code === 'ENOENT' ? 'it does not exist' : (code ?? String(cause))}.`;
    throw new HarnessError({ code: 'bad-input', message, hint: 'Pass the path of a history.', cause });
  }
  return parseHistory(text, file);
}

/**
 * @param file The name to use in error messages.
 * @param inspect Called before a line goes to `JSON.parse`, and may throw.
 * @throws HarnessError (`bad-input`) if any line other than a truncated last one is malformed.
 */
export function parseHistory(text: Text, file: string, inspect?: (raw: string, line: number) => void): ReadHistory {
  const checkOrder = createOrderCheck();
  const share = createSharing();
  let builder: Builder | undefined;
  let number = 0;
  let torn: string | undefined;
  const add = (line: HistoryLine): void => {
    const problem = checkOrder(line, builder as Builder);
    if (problem !== undefined) throw refusal(file, number, problem);
    compact(line, builder as Builder, share);
    builder?.add(line);
  };
  const visitText = (raw: string, isLast: boolean): void => {
    number++;
    inspect?.(raw, number);
    if (builder === undefined) {
      builder = createBuilder(parseHeader(raw, file));
      return;
    }
    if (raw === '') {
      if (isLast) return;
      throw refusal(file, number, 'expected a line of the history, found an empty one');
    }
    let line: HistoryLine;
    try {
      line = parseLine(raw, file, number);
    } catch (error) {
      // Only a truncated line lacks its newline.
      if (!isLast) throw error;
      torn = `line ${number} is torn after ${Buffer.byteLength(raw)} bytes and was ignored: the run was interrupted there`;
      return;
    }
    add(line);
  };
  forEachLine(text, visitText, (line) => {
    number++;
    add(line);
  });
  const history = (builder as Builder).history();
  // A fault is written when its injection completes, so faults may be out of order. None may be missing.
  const hole = Array.from<Fault | undefined>(history.faults).indexOf(undefined);
  if (hole >= 0) throw refusal(file, number, `fault ${hole} is missing, although a later one is present`);
  return { history: upgradeHistory(history), ...defined({ torn }) };
}

function parseHeader(raw: string, file: string): HistoryHeader {
  if (raw.trim() === '') throw refusal(file, 1, 'the file is empty; a history must begin with a header', emptyHint);
  const line = parseLine(raw, file, 1);
  if (line.t !== 'header')
    throw refusal(file, 1, `expected the header, found a line of type \`${line.t}\``, headerHint);
  const { t: _, ...header } = line;
  return header;
}

export interface HistoryFile {
  /** Appends one line synchronously, so that it survives if this process is killed. */
  readonly sink: (line: string) => void;
  close(): void;
}

export function createHistoryFile(file: string): HistoryFile {
  mkdirSync(dirname(file), { recursive: true });
  const descriptor = openSync(file, 'w');
  let open = true;
  return {
    sink(line) {
      if (open) writeSync(descriptor, `${line}\n`);
    },
    close() {
      if (open) closeSync(descriptor);
      open = false;
    },
  };
}

/** Writes a whole history at once. For short runs this is faster than appending each line. */
export function writeHistory(file: string, lines: Iterable<string>): void {
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, `${[...lines].join('\n')}\n`);
}

const emptyHint = 'Pass a history that a run has written, such as `.pitchpole/runs/…/*.jsonl`.';
const headerHint = 'If this is the tail of a history, restore its first line.';

const refusal = (file: string, line: number, what: string, hint?: string): HarnessError =>
  new HarnessError({
    code: 'bad-input',
    message: `${file}:${line}: ${what}.`,
    hint: hint ?? 'Correct that line, or truncate the file before it. An incomplete history can still be checked.',
  });

function parseLine(raw: string, file: string, number: number): HistoryLine {
  let value: unknown;
  try {
    value = upgradeLine(JSON.parse(raw));
  } catch (cause) {
    throw refusal(file, number, `expected a line of JSON, found \`${excerpt(raw)}\` (${(cause as Error).message})`);
  }
  const problem = problemOf(value);
  if (problem !== undefined) throw refusal(file, number, problem);
  return value as HistoryLine;
}

/** Replaces the values of a freshly parsed line with shared ones. */
function compact(line: HistoryLine, builder: Builder, share: Share): void {
  if (line.t === 'invoke') (line as { input: Json }).input = share(line.input);
  else if (line.t === 'return' && line.completion.type === 'ok') {
    const { output } = line.completion;
    if (Array.isArray(output))
      (line.completion as { output: Json }).output = share(output, builder.pending(line.index)?.input);
  }
}

/** If several branches formatted the index themselves, V8 would do it before them, for every line. */
const badReturn = ({ index }: { readonly index: number }, when: string): string => `operation ${index} returns ${when}`;

/** Returns a function that describes how a line contradicts the previous ones, or returns undefined if it does not. */
function createOrderCheck(): (line: HistoryLine, builder: Builder) => string | undefined {
  let invoked = 0;
  const injected = new Set<number>();
  const healed = new Set<number>();
  let ended = false;
  return (line, builder) => {
    if (ended) return `found a line of type \`${line.t}\` after the end`;
    switch (line.t) {
      case 'header':
        return 'found a second header';
      case 'invoke':
        if (line.index !== invoked) return `expected operation ${invoked}, found ${line.index}`;
        invoked++;
        return undefined;
      case 'return': {
        if (line.index >= invoked) return badReturn(line, 'before it was invoked');
        const operation = builder.pending(line.index);
        if (operation === undefined) return badReturn(line, 'a second time');
        if (line.at < operation.calledAt) return badReturn(line, `before its call, at ${line.at}`);
        return undefined;
      }
      case 'fault':
        if (injected.has(line.id)) return `fault ${line.id} is injected a second time`;
        injected.add(line.id);
        return undefined;
      case 'heal':
        if (!injected.has(line.id)) return `fault ${line.id} heals before it was injected`;
        if (healed.has(line.id)) return `fault ${line.id} heals a second time`;
        healed.add(line.id);
        return undefined;
      case 'end':
        ended = true;
        return undefined;
      default:
        return undefined;
    }
  };
}
