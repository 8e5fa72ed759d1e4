/** Reads the stack trace of a thrown value. */

/** Makes the URL of an ES module another one each time that the config file is loaded again. */
export const loadParameter = 'pitchpole-load';
const loadQuery = new RegExp(`[?&]${loadParameter}=\\d+`, 'g');

/** The lines of its frames, innermost first, such as `    at parse (/app/parse.js:3:9)`. */
export const framesOf = (error: unknown): string[] =>
  String(Object(error).stack)
    .replace(loadQuery, '')
    .split('\n')
    .filter((line) => /^\s+at /.test(line));

/** The path or URL of a frame's source file, and its line. Undefined for a frame of Node.js itself. */
export function sourceOf(frame: string): { readonly file: string; readonly line: number } | undefined {
  const [, file, line] = /^\s+at (?:.*? \(|async )?((?:file:|\/|\w:\\).*):(\d+):\d+\)?$/.exec(frame) ?? [];
  return file === undefined ? undefined : { file, line: Number(line) };
}

/** The installed package that a file belongs to. Undefined for the application's own files. */
export function dependencyOf(path: string): { readonly name: string; readonly folder: string } | undefined {
  const [folder, name] = /^.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(path) ?? [];
  return folder === undefined || name === undefined ? undefined : { name, folder };
}
