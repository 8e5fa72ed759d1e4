/**
 * Reads the operations that Jepsen prints to `history.txt` and to its log: `3<tab>:invoke<tab>:cas<tab>[1 2]`, optionally followed
 * by an error (`op->str` in Jepsen's print.clj, and the log patterns in store.clj). The log prefixes since 2014 are
 * `INFO  jepsen.util - 3 …`, `INFO [time] jepsen worker 1 - jepsen.util 3 …` and
 * `time{GMT} INFO [jepsen worker 1] jepsen.util: 3 …`, with `jepsen.print` since 0.3.
 *
 * Each such line is rewritten as an EDN map and every other line is blanked, so the EDN reader does the parsing and line numbers
 * stay correct.
 */
import { readEdn } from './edn.ts';
import type { Reading } from './op-maps.ts';
import { malformed, type ParsedHistory } from './pairing.ts';

/** Matches a log line with an operation, anywhere in a text. */
export const loggedOp =
  /\bjepsen\.(?:util|print|core)"?(?:\s+-|:)?\s+(?:\d+|:[\w-]+|"[^"]*")\s+:(?:invoke|ok|fail|info)\s/i;

/** Matches the 2014 register logs in Porcupine's tests, in which a failed cas observed another value. */
export const registerLog = /^\s*INFO\s+jepsen\.util\s+-\s+\d+\s+:\w+\s+:(?:read|write|cas)\s+(?!\[\[)/m;

/** Matches a line of `history.txt`. */
export const printedOp = /^\s*(?:\d+\s+)?(?:\d+|nil|:[\w-]+|"[^"]*")\s+:(?:invoke|ok|fail|info)\s/i;

const message = /\bjepsen\.(?:util|print|core)(?:\s+-|:)?\s+(.*)$/s;
/** A line may start with a line number, as `cat -n` and Knossos print it. */
const parts =
  /^(?:\d+\s+(?=\S+\s+:(?:invoke|ok|fail|info)\s))?(\d+|nil|:[\w-]+|"[^"]*")\s+(:[\w-]+)\s+(\S+)(?:\s+(.+))?$/is;

/** @throws HarnessError (`bad-input`) with the file, the line and what was expected. */
export function readJepsenLog(text: string, file: string, reading?: Reading): ParsedHistory {
  const isLog = loggedOp.test(text) || !new RegExp(printedOp, 'im').test(text);
  let found = false;
  let mayContinue = false; // an error is printed verbatim and may span several lines
  const maps = text.split(/\r?\n/).map((content, at) => {
    const entry = isLog ? messageOf(content) : content.trim();
    const [, process, type, action, rest = 'nil'] = parts.exec(entry ?? '') ?? [];
    // Other messages of these loggers begin with a word or a printed value.
    const isOther = isLog && process === undefined && /^[\p{L}[({"'#<]/u.test(entry ?? '');
    if (entry === undefined || entry === '' || isOther) return '';
    if (process === undefined || type === undefined || action === undefined) {
      if (mayContinue) return '';
      throw malformed(file, at + 1, '`<process> :invoke|:ok|:fail|:info :<action> <value>`', entry);
    }
    const end = rest.includes('\t') ? rest.indexOf('\t') : formEnd(rest);
    const error = rest.slice(end).trim();
    mayContinue = !isLog && error !== '';
    if (process.startsWith(':')) return ''; // the nemesis
    found = true;
    const fields = [
      ...(process === 'nil' ? [] : [`:process ${process}`]),
      `:type ${type}`,
      ...(action === 'nil' ? [] : [`:f ${action}`]),
      `:value ${rest.slice(0, end)}`,
      ...(error === '' ? [] : [`:error ${JSON.stringify(error.replace(/^:/, ''))}`]),
    ];
    return `{${fields.join(' ')}}`;
  });
  if (!found) throw malformed(file, 1, 'at least one line `<process> :invoke :<action> <value>`, as Jepsen prints it');
  return readEdn(maps.join('\n'), file, reading);
}

/** Extracts the message of one of Jepsen's loggers from a plain or JSON log line. */
function messageOf(line: string): string | undefined {
  if (line.startsWith('{') && line.includes('"logger_name":"jepsen.')) {
    const { message: text } = JSON.parse(line) as { readonly message?: unknown };
    return typeof text === 'string' ? text.trim() : undefined;
  }
  return message.exec(line)?.[1]?.trim();
}

/** Finds the end of the first value, for lines that separate the error with spaces instead of a tab. */
function formEnd(text: string): number {
  let depth = 0;
  for (const { 0: token, index } of text.matchAll(/"(?:[^"\\]|\\.)*"|\\.|[[({\])}]|[^\s,[\](){}"]+/g)) {
    if ('[({'.includes(token)) depth++;
    else if ('])}'.includes(token)) depth--;
    if (depth <= 0 && !token.startsWith('#')) return index + token.length;
  }
  return text.length;
}
