/**
 * Finds the history of a Jepsen run from its folder (`store/<test>/<time>/`), a parent folder, or a result file next to it.
 *
 * Of several runs, the latest is chosen. Jepsen's `latest` links are often missing or broken in a copied store, so the
 * timestamps in the folder names are the fallback.
 */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, extname, join } from 'node:path';
import { HarnessError } from '../../core/util/errors.ts';

/** Jepsen's history files, the most detailed first. */
const histories = ['history.edn', 'history.txt', 'jepsen.log'].flatMap((name) => [name, `${name}.gz`]);

/** Jepsen's result files, which are in the same folder. */
const results = ['results.edn', 'test.jepsen', 'test.fressian'];

/** Matches `20260102T030405.678Z`, also with `+0000` or without a zone. */
const isTime = (name: string): boolean => /^\d{8}T\d{6}/.test(name);

/**
 * Returns the file to read for a path. An ordinary file or a path that does not exist is returned unchanged.
 *
 * @throws HarnessError (`bad-input`) for a folder without a history, or with several candidates.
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
    message: `\`${path}\` is a folder without a history: no ${histories[0]} was found in it or in its runs.`,
    hint: 'Pass the path of a history, or of a Jepsen run (`store/<test>/<time>`).',
  });
}

/** @param depth The number of folder levels to descend. */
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
  // The subfolders are tests: choose the one that ran last.
  const tests = inside.filter((name) => !name.startsWith('.') && name !== 'node_modules');
  const latest = depth < 2 ? [] : tests.flatMap((name) => historyIn(join(folder, name), 1) ?? []);
  return latest.sort((a, b) => timeOf(a).localeCompare(timeOf(b))).at(-1);
}

/** The only file that could be a history. If there are other candidates, `.log` files are assumed to be node logs. */
function onlyFileOf(folder: string): string | undefined {
  const all = readdirSync(folder).filter((name) => ['.edn', '.jsonl', '.txt', '.log'].includes(extname(name)));
  const withoutLogs = all.filter((name) => extname(name) !== '.log');
  const files = withoutLogs.length === 0 ? all : withoutLogs;
  if (files.length <= 1) return files[0] === undefined ? undefined : join(folder, files[0]);
  throw new HarnessError({
    code: 'bad-input',
    message: `\`${folder}\` is a folder with ${files.length} files that could be a history.`,
    hint: `Pass one of them, such as \`${join(folder, files[0] ?? '')}\`.`,
  });
}

const isFolder = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;

const timeOf = (history: string): string => {
  const name = basename(dirname(history));
  return isTime(name) ? name : String(statSync(history).mtimeMs);
};
