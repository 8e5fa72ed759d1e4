/**
 * From what people have of a Jepsen run to its history: the folder `store/<test>/<time>/` that Jepsen wrote, a folder that
 * holds such folders, or the results beside the history.
 *
 * Of several runs it is the last, as with Jepsen's own `latest`. Those are links, and get lost or lead nowhere
 * when a store is copied, so the times in the folders' names are asked then.
 */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, extname, join } from 'node:path';
import { HarnessError } from '../../core/util/errors.ts';

/** What Jepsen calls a history, the one that says most first. */
const histories = ['history.edn', 'history.txt', 'jepsen.log'].flatMap((name) => [name, `${name}.gz`]);

/** What Jepsen writes beside it. */
const results = ['results.edn', 'test.jepsen', 'test.fressian'];

/** `20260102T030405.678Z`, and with `+0000` or without the zone. */
const isTime = (name: string): boolean => /^\d{8}T\d{6}/.test(name);

/**
 * The file to read for a path; the path itself where it is a file like any other, or nothing.
 *
 * @throws HarnessError `bad-input` for a folder without a history, or with several that have other names.
 */
export function historyFileOf(path: string): string {
  if (!existsSync(path)) return path;
  if (!statSync(path).isDirectory()) {
    const name = basename(path);
    const isResult = results.includes(name) && (name !== 'results.edn' || readFileSync(path).includes(':valid?'));
    return (isResult ? historyIn(dirname(path), 0) : undefined) ?? path;
  }
  const found = historyIn(path, 3) ?? onlyFileOf(path);
  if (found !== undefined) return found;
  throw new HarnessError({
    code: 'bad-input',
    message: `\`${path}\` is a folder without a history: it has no ${histories[0]}, and neither has a run in it.`,
    hint: 'Give the path of a history, or of the folder that Jepsen wrote for a test (`store/<test>/<time>`).',
  });
}

/** @param depth how many folders down it may be. */
function historyIn(folder: string, depth: number): string | undefined {
  const own = histories.map((name) => join(folder, name)).find((file) => existsSync(file));
  if (own !== undefined || depth === 0) return own;
  for (const name of ['latest', 'current', 'store']) {
    const found = isFolder(join(folder, name)) ? historyIn(join(folder, name), depth - 1) : undefined;
    if (found !== undefined) return found;
  }
  const inside = readdirSync(folder).filter((name) => isFolder(join(folder, name)));
  const times = inside.filter(isTime).sort().reverse();
  for (const name of times) {
    const found = historyIn(join(folder, name), 0);
    if (found !== undefined) return found;
  }
  // Folders of tests: whichever ran last.
  const tests = inside.filter((name) => !name.startsWith('.') && name !== 'node_modules');
  const lasts = depth < 2 ? [] : tests.flatMap((name) => historyIn(join(folder, name), 1) ?? []);
  return lasts.sort((a, b) => timeOf(a).localeCompare(timeOf(b))).at(-1);
}

/** A folder with one file that could be a history. Beside one, what ends in `.log` is what nodes wrote. */
function onlyFileOf(folder: string): string | undefined {
  const all = readdirSync(folder).filter((name) => ['.edn', '.jsonl', '.txt', '.log'].includes(extname(name)));
  const saying = all.filter((name) => extname(name) !== '.log');
  const files = saying.length === 0 ? all : saying;
  if (files.length <= 1) return files[0] === undefined ? undefined : join(folder, files[0]);
  throw new HarnessError({
    code: 'bad-input',
    message: `\`${folder}\` is a folder with ${files.length} files that could be a history.`,
    hint: `Give one of them, such as \`${join(folder, files[0] ?? '')}\`.`,
  });
}

const isFolder = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;

const timeOf = (history: string): string => {
  const name = basename(dirname(history));
  return isTime(name) ? name : String(statSync(history).mtimeMs);
};
