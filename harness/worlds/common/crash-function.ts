/** Reads from a stack trace in which function an error arose. That tells apart two crashes with one message, such as a nil pointer. */

/** A frame of Go, and one of Node.js or Java. The innermost comes first. */
const goFrame = /^(?!panic\(|runtime\.|internal\/|reflect\.)([\w./*()[\]-]+)\([^()]*\)$/;
const atFrame = /^\s+at (?:async |new )?(?!java\.|.*\(?node:)([\w$.#<>]+) ?\(/;
/** A function of Node.js without a name, such as most handlers of routes, goes by its file and line. */
const anonymousFrame = /^\s+at (?:async )?(?!.*\(?node:)(?:\S*<anonymous> \()?(?:[^\s(]*\/)?([^\s/(]+:\d+):\d+\)?$/;
/** The innermost comes last, before its source and the error. */
const pythonFrame = /^\s+File ".*", line \d+, in (\S+)$/;

/** How far from the error's line the frame may be. */
export const traceLines = { before: 4, after: 20 };

/** Undefined if no frame near that line of the output has a name or a place. */
export function functionOfCrash(lines: readonly string[], error: string): string | undefined {
  const at = lines.lastIndexOf(error);
  if (at === -1) return undefined;
  const namesIn = (part: readonly string[], ...frames: RegExp[]): string[] =>
    part.flatMap((line) => frames.flatMap((frame) => frame.exec(line)?.[1] ?? []));
  const before = lines.slice(Math.max(0, at - traceLines.before), at);
  const after = lines.slice(at + 1, at + 1 + traceLines.after);
  return namesIn(before, pythonFrame).at(-1) ?? namesIn(after, goFrame, anonymousFrame, atFrame)[0];
}
