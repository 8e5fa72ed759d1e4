/** Splits a history in pitchpole's format into lines, and parses the lines of a large one by their shape. */
import type { Json, JsonObject } from '../core/model/types.ts';
import { type Layout, placesOf, Shapes } from './shapes.ts';
import { chunksOf, createCodeUnits, type Text } from './text.ts';

/**
 * Visits each part of `text.split('\n')`, either as text or already parsed. The first part is always text, and so is the last, which
 * is the one without a newline.
 */
export function forEachLine(
  text: Text,
  visitText: (raw: string, isLast: boolean) => void,
  visitParsed: (line: JsonObject) => void,
): void {
  const shapes = typeof text === 'string' ? undefined : new Shapes('json', lineLayout);
  const codeUnitsOf = createCodeUnits();
  let rest = '';
  for (const chunk of chunksOf(text)) {
    shapes?.use(chunk, codeUnitsOf(chunk));
    for (let from = 0; ; ) {
      const line = from > 0 ? shapes?.read(from) : undefined;
      if (shapes !== undefined && line !== undefined && chunk.charCodeAt(shapes.at) === 10) {
        from = shapes.at + 1;
        visitParsed(line);
        continue;
      }
      const end = chunk.indexOf('\n', from);
      if (end < 0) {
        rest += chunk.slice(from);
        break;
      }
      visitText(rest + chunk.slice(from, end), false);
      rest = '';
      from = end + 1;
    }
  }
  visitText(rest, true);
}

const invocation = ['t', 'index', 'process', 'node', 'action', 'key', 'input', 'phase', 'at', 'due'] as const;

const lineLayout: Layout = (keys) => {
  if (keys.join() === 't,index,at,completion') {
    return (items, from) => ({
      t: items[from + 1] as Json,
      index: items[from + 2] as Json,
      at: items[from + 3] as Json,
      completion: items[from + 4] as Json,
    });
  }
  if (!keys.includes('input') || !keys.every((key) => invocation.some((field) => field === key))) return undefined;
  const { t, index, process, node, action, key, input, phase, at, due } = placesOf(keys, invocation);
  return (items, from) => ({
    t: items[from + t] as Json,
    index: items[from + index] as Json,
    process: items[from + process] as Json,
    node: items[from + node] as Json,
    action: items[from + action] as Json,
    key: items[from + key] as Json,
    input: items[from + input] as Json,
    phase: items[from + phase] as Json,
    at: items[from + at] as Json,
    due: items[from + due] as Json,
  });
};
