/**
 * Splits a history in pitchpole's format into lines. In a large one, it also parses and validates the invocations and returns
 * that are spelled exactly as pitchpole writes them. That is several times faster than `JSON.parse`, which gets all other lines.
 */
import type { HistoryLine } from '../core/history/history.ts';
import type { Completion } from '../core/model/types.ts';
import { literal } from './scanner.ts';
import { Shapes } from './shapes.ts';
import { createSuccesses } from './sharing.ts';
import { chunksOf, createCodeUnits, type Text } from './text.ts';

/**
 * Visits each part of `text.split('\n')`, either as text or as a valid line. The first part is always text, and so is the last,
 * which is the one without a newline.
 */
export function forEachLine(
  text: Text,
  visitText: (raw: string, isLast: boolean) => void,
  visitParsed: (line: HistoryLine) => void,
): void {
  const reader = typeof text === 'string' ? undefined : new LineReader('json');
  const codeUnitsOf = createCodeUnits();
  let rest = '';
  let isFirst = true;
  for (const chunk of chunksOf(text)) {
    reader?.use(chunk, codeUnitsOf(chunk));
    for (let from = 0; ;) {
      if (reader !== undefined && !isFirst && rest === '') from = reader.visitLines(from, visitParsed);
      const end = chunk.indexOf('\n', from);
      if (end < 0) {
        rest += chunk.slice(from);
        break;
      }
      visitText(rest + chunk.slice(from, end), false);
      rest = '';
      isFirst = false;
      from = end + 1;
    }
  }
  visitText(rest, true);
}

/** The text before each value. If the value is a string, that includes its opening quote. */
const before = {
  invocation: literal('{"t":"invoke","index":'),
  process: literal(',"process":'),
  node: literal(',"node":"'),
  action: literal(',"action":"'),
  key: literal(',"key":"'),
  input: literal(',"input":'),
  at: literal(',"at":'),
  due: literal(',"due":'),
  return: literal('{"t":"return","index":'),
  output: literal(',"completion":{"type":"ok","output":'),
  failError: literal(',"completion":{"type":"fail","error":"'),
  infoError: literal(',"completion":{"type":"info","error":"'),
};
const mainPhase = literal(',"phase":"main"');
const finalPhase = literal(',"phase":"final"');
const endOfInvocation = literal('}\n');
const endOfReturn = literal('}}\n');

class LineReader extends Shapes {
  private readonly success = createSuccesses();

  /** Visits the lines from `from` on, and returns the position of the first one that it cannot read. */
  visitLines(from: number, visit: (line: HistoryLine) => void): number {
    for (this.at = from; ;) {
      const start = this.at;
      const line = this.skips(before.invocation) ? this.invocation() : this.return();
      if (line === undefined) return start;
      visit(line);
    }
  }

  private invocation(): HistoryLine | undefined {
    const index = this.integer();
    if (index === undefined || index < 0 || !this.skips(before.process)) return undefined;
    const process = this.integer();
    if (process === undefined || !this.skips(before.node)) return undefined;
    const node = this.restOfString();
    if (node === undefined || !this.skips(before.action)) return undefined;
    const action = this.restOfString();
    if (action === undefined) return undefined;
    const hasKey = this.skips(before.key);
    const key = hasKey ? this.restOfString() : undefined;
    if ((hasKey && key === undefined) || !this.skips(before.input)) return undefined;
    const input = this.nextValue();
    if (input === undefined) return undefined;
    const phase = this.skips(mainPhase) ? 'main' : this.skips(finalPhase) ? 'final' : undefined;
    const at = this.skips(before.at) ? this.integer() : undefined;
    if (at === undefined) return undefined;
    const hasDue = this.skips(before.due);
    const due = hasDue ? this.integer() : undefined;
    if ((hasDue && due === undefined) || !this.skips(endOfInvocation)) return undefined;
    // A missing field is undefined instead of absent, so that all invocations have one hidden class.
    return { t: 'invoke', index, process, node, action, key, input, phase, at, due } as HistoryLine;
  }

  private return(): HistoryLine | undefined {
    const index = this.skips(before.return) ? this.integer() : undefined;
    if (index === undefined || index < 0 || !this.skips(before.at)) return undefined;
    const at = this.integer();
    if (at === undefined) return undefined;
    const completion = this.completion();
    return completion !== undefined && this.skips(endOfReturn) ? { t: 'return', index, at, completion } : undefined;
  }

  private completion(): Completion | undefined {
    if (this.skips(before.output)) {
      const output = this.nextValue();
      return output === undefined ? undefined : this.success(output);
    }
    const type = this.skips(before.failError) ? 'fail' : this.skips(before.infoError) ? 'info' : undefined;
    if (type === undefined) return undefined;
    const error = this.restOfString();
    return error === undefined ? undefined : { type, error };
  }
}
