/** Detects the format of a history from its content. File names are not reliable. */
import { truncate } from '../../core/measure/format.ts';
import { HarnessError } from '../../core/util/errors.ts';
import { readDbcopJson, readDbcopText } from './dbcop.ts';
import { readDbcopBinary } from './dbcop-binary.ts';
import { readEdn } from './edn.ts';
import { loggedOp, printedOp, readJepsenLog, registerLog } from './jepsen-log.ts';
import { readJson } from './json.ts';
import { readKvLog } from './kv-log.ts';
import type { Reading } from './op-maps.ts';
import { type ParsedHistory, unsupportedRecords } from './pairing.ts';
import { readAwdit, readPlume } from './plume.ts';
import type { Source } from './source.ts';

/** The readers of the imported text formats. `own.ts` reads the `pitchpole` format. */
export const readers = {
  'jepsen-log': readJepsenLog,
  'jepsen-txt': readJepsenLog,
  'kv-log': readKvLog,
  edn: readEdn,
  json: readJson,
  plume: readPlume,
  awdit: readAwdit,
  'dbcop-json': readDbcopJson,
  'dbcop-text': readDbcopText,
} as const satisfies Record<string, (text: string, file: string, reading?: Reading) => ParsedHistory>;

export type ForeignFormat = keyof typeof readers;
export type Format = ForeignFormat | 'pitchpole' | 'dbcop-binary';

/** The values of `--format`. */
export const formats: readonly Format[] = ['pitchpole', ...(Object.keys(readers) as ForeignFormat[]), 'dbcop-binary'];

/** Reads an imported history. Throws a HarnessError (`bad-input`) with the file and line. */
export function readForeign(source: Source, format: Format, file: string, reading?: Reading): ParsedHistory {
  if (source.kind === 'dbcop-binary' && format === source.kind) return readDbcopBinary(source.bytes, file);
  if (source.kind === 'dbcop-binary' || format === 'dbcop-binary' || format === 'pitchpole') {
    throw notAHistory(file, 1, source.kind === 'text' ? firstLine(source.text).first : "dbcop's history.bincode");
  }
  return readers[format](source.text, file, reading);
}

/** Throws a HarnessError (`bad-input`) if the text has no supported format. */
export function detectFormat(text: string, file: string): ForeignFormat | 'pitchpole' {
  const format = formatOf(text);
  if (format !== undefined) return format;
  const { first, line } = firstLine(text);
  const fields = fieldsOfFirstRecord(text);
  throw fields.length > 0 ? unsupportedRecords(file, line, fields) : notAHistory(file, line, first);
}

/** The top-level fields of the first object, if the text is JSON lines or a JSON array of objects. */
function fieldsOfFirstRecord(text: string): string[] {
  if (!/^\s*(\[\s*)?\{\s*"/.test(text)) return [];
  const fields: string[] = [];
  let depth = 0;
  for (const [token, name] of text.slice(0, 20_000).matchAll(/"((?:[^"\\]|\\.)*)"\s*:|"(?:[^"\\]|\\.)*"|[{}]/g)) {
    if (token === '{') depth++;
    else if (token === '}' && --depth === 0) break;
    else if (name !== undefined && depth === 1) fields.push(name);
  }
  return fields;
}

/** Returns undefined if the text does not begin like a history. */
export function formatOf(text: string): ForeignFormat | 'pitchpole' | undefined {
  const { first: line } = firstLine(text);
  // The whole history may be on one line, and its start is enough to recognize it.
  const [first, start] = [line.slice(0, 20_000), text.slice(0, 20_000)];
  if (/^[[{]/.test(first) && isPitchpoleHeader(line, start)) return 'pitchpole';
  if (/^\{:process \d+, :type :\w+, :f :(get|put|append), :key "/.test(first)) return 'kv-log';
  if (/^[rw]\(\d+,\d+,\d+,-?\d+\)$/i.test(first.replace(/\s/g, ''))) return 'plume';
  if (/^[rw]\s+\d+\s+\d+$/i.test(first)) return 'awdit';
  if (/^\[\s*[\p{L}\p{N}_]+\s*(:=|==)/u.test(first)) return 'dbcop-text';
  if (/^[[{]/.test(first)) {
    if (/"logger_name"\s*:\s*"jepsen\./.test(start)) return 'jepsen-txt';
    if (/"(events|data)"\s*:/.test(start) && /"(committed|success|params|events)"\s*:/.test(start)) return 'dbcop-json';
    if (/"\s*(process|type)\s*"\s*:/i.test(start)) return 'json';
  }
  // Logs are tested before EDN, because their other lines may contain anything, including printed maps.
  if (loggedOp.test(text)) return registerLog.test(text) ? 'jepsen-log' : 'jepsen-txt';
  if (printedOp.test(first)) return 'jepsen-txt';
  if (/^(#[\w.:]+\s*)?[[({]/.test(first) && /:(process|type)\b/i.test(text)) return 'edn';
  return undefined;
}

/** The first line with content. Skips EDN and dbcop comments, and dbcop's session separators. */
function firstLine(text: string): { readonly first: string; readonly line: number } {
  let from = 0;
  for (let line = 1; ; line++) {
    const end = text.indexOf('\n', from);
    const content = text.slice(from, end < 0 ? undefined : end).trim();
    const hasContent = content !== '' && !content.startsWith(';') && !content.startsWith('//') && !/^-+$/.test(content);
    if (hasContent || end < 0) return { first: hasContent ? content : '', line };
    from = end + 1;
  }
}

const notAHistory = (file: string, line: number, found: string): HarnessError => {
  const shown = truncate(found, 80);
  return new HarnessError({
    code: 'bad-input',
    message: `${file}:${line}: expected a history, found ${shown === '' ? 'nothing' : JSON.stringify(shown)}.`,
    hint: "Supported formats are pitchpole's JSON lines, Jepsen's history.edn and logs, elle-cli's JSON, Porcupine's key-value traces, and the formats of Plume, AWDIT and dbcop. Set one with `--format`.",
  });
};

/** The header is a single line unless the file was reformatted. */
function isPitchpoleHeader(line: string, start: string): boolean {
  if (!/"pitchpole"\s*:/.test(start)) return false;
  try {
    const value: unknown = JSON.parse(line);
    return typeof value === 'object' && value !== null && 'pitchpole' in value;
  } catch {
    return /"t"\s*:\s*"header"/i.test(start);
  }
}
