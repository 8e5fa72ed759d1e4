/**
 * Stores runs in `.pitchpole/runs/<id>/`: a `result.json`, and the histories that the report shows.
 *
 * Functions cannot be stored. A pattern that is read back has its texts, which is enough to report the results but not to
 * run it again.
 */

import { randomBytes, randomUUID } from 'node:crypto';
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { keptDiskSuffix } from '../core/disks/traced-store.ts';
import type { RunResult, SuiteResult } from '../core/model/finding.ts';
import type { Control, Pattern } from '../core/model/target.ts';
import type { NodeId } from '../core/model/types.ts';
import { traceName } from '../core/trace/trace.ts';
import { HarnessError, isDiskFull } from '../core/util/errors.ts';
import {
  createHistoryFile,
  type HistoryFile,
  parseHistory,
  type ReadHistory,
  readHistory as readUncompressed,
  writeHistory,
} from './history-file.ts';
import { resultSchema } from './result-schema.ts';
import { format1Schema, isFormat1 } from './upgrade/format-1.ts';
import { upgradeResult } from './upgrade/result.ts';

export { parseHistory };

export interface RunStore {
  /** The requested ID, with a numeric suffix if another run already has it. */
  readonly id: string;
  /** Absolute, or relative to the working folder. */
  readonly folder: string;
  /** Opens a history for appending during the run. `name` is relative to the folder. */
  openHistory(name: string): HistoryFile;
  saveHistory(name: string, lines: Iterable<string>, isUrgent?: boolean): void;
  saveFile(name: string, content: string | Uint8Array): void;
  /** The names of the files that were written through this store, including the logs and traces of its histories. */
  files(): string[];
  /** Writes `result.json`. Histories are separate files. */
  saveResult(result: SuiteResult): void;
  /** Runs a write. If the disk is full, releases the space reserved for the report and skips all later writes. */
  write(action: () => void): void;
  /** Releases the disk space reserved for the report. */
  release(): void;
}

export interface StoreOptions {
  /** The folder to use instead of a new one under the root. */
  readonly folder?: string;
  /** Continue the existing run with this ID. */
  readonly resumes?: boolean;
  /** Called once if the disk fills up. If given, space is reserved for a report of the results so far. */
  full?(): void;
}

/** A suite with more patterns than this stores less. */
export const largeSuite = 20;

/** Bytes for a report with the histories of a few runs. */
const reserved = 8 * 1024 * 1024;

/** @param root The folder of all runs, such as `.pitchpole/runs`. */
export function createStore(root: string, wanted: string, options: StoreOptions = {}): RunStore {
  const { full, resumes = false } = options;
  const { id, folder } = makeFolder(root, wanted, options.folder ?? (resumes ? join(root, wanted) : undefined));
  const release = full === undefined ? () => {} : reserve(folder);
  let isFull = false;
  const write: RunStore['write'] = (action) => {
    if (isFull) return;
    try {
      action();
    } catch (error) {
      if (full === undefined || !isDiskFull(error)) throw error;
      isFull = true;
      release();
      full();
    }
  };
  const written = new Set([resultName]);
  const pathOf = (name: string): string => {
    written.add(name);
    return join(folder, name);
  };
  return {
    id,
    folder,
    write,
    release,
    openHistory(name) {
      const { sink, close } = createHistoryFile(pathOf(name));
      return { sink: (line) => write(() => sink(line)), close };
    },
    saveHistory: (name, lines) => write(() => writeHistory(pathOf(name), lines)),
    saveFile: (name, content) => write(() => writeFileSync(pathOf(name), content)),
    files() {
      const prefixes = [...written].map((name) => `${logsName(name)}.`);
      const isLogOrDisk = (name: string): boolean =>
        (name.endsWith('.log') || name.endsWith(keptDiskSuffix)) && prefixes.some((prefix) => name.startsWith(prefix));
      const traces = new Set([...written].map((name) => traceName(logsName(name))));
      return readdirSync(folder).filter((name) => written.has(name) || traces.has(name) || isLogOrDisk(name));
    },
    saveResult(result) {
      const file = join(folder, resultName);
      // Indentation nearly doubles the size.
      const indent = result.findings.length > largeSuite ? undefined : 1;
      // The rename is atomic, so a reader never sees a partial file.
      writeFileSync(`${file}.part`, `${JSON.stringify(result, withoutHistories, indent)}\n`);
      renameSync(`${file}.part`, file);
    },
  };
}

/** @param known A folder that may already exist. Without it, a new folder is created, so no other run is overwritten. */
function makeFolder(root: string, id: string, known: string | undefined): Pick<RunStore, 'id' | 'folder'> {
  try {
    mkdirSync(known ?? root, { recursive: true });
    if (known !== undefined) return { id, folder: known };
    for (let number = 1; ; number++) {
      const free = number === 1 ? id : `${id}-${number}`;
      if (makeNew(join(root, free))) return { id: free, folder: join(root, free) };
    }
  } catch (cause) {
    throw new HarnessError({
      code: 'missing',
      message: `The folder \`${known ?? join(root, id)}\` cannot be created: ${(cause as Error).message}.`,
      hint: 'Choose another one with --out.',
      cause,
    });
  }
}

function makeNew(folder: string): boolean {
  try {
    mkdirSync(folder);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
}

/**
 * Reserves disk space until it is released or this process ends. The file is unlinked at once, so the operating system frees it
 * even if the process is killed.
 */
function reserve(folder: string): () => void {
  const file = join(folder, `.reserve-${randomUUID()}`);
  const descriptor = openSync(file, 'wx');
  let isOpen = true;
  const release = (): void => {
    if (isOpen) closeSync(descriptor);
    isOpen = false;
  };
  try {
    rmSync(file);
    // Zeros would take no space on a compressing file system.
    writeFileSync(descriptor, randomBytes(reserved));
    return release;
  } catch (error) {
    release();
    throw error;
  }
}

/** IDs sort by time. Two runs in the same second differ by their seeds. */
export function createRunId(baseSeed: number, date: Date): string {
  const stamp = date.toISOString().slice(0, 19).replace('T', '-').replaceAll(':', '');
  return `${stamp}-${(baseSeed >>> 0).toString(16).padStart(8, '0')}`;
}

/** Relative to the run's folder: `kv-split-brain.leader-paused.run.jsonl`. */
export const historyName = ({ id }: Pattern, { name }: Control, what: string): string =>
  `${id}.${name}.${what}.jsonl`.replaceAll('/', '-');

/** The common prefix of a history's log files: the output of node `n1` is in `<prefix>.n1.log`. */
export const logsName = (history: string): string => history.replace(/\.jsonl$/, '');

/** The name of one history, such as `run`, can be the start of another's, which goes on with its seed. */
const ofOtherHistory = /^0x[\da-f]{8}[.-]/;

/** Lists the trace and the log files of a history's run, nodes first and then helpers. A process without output has no file. */
export function listLogs(
  folder: string,
  history: string,
  nodes: readonly NodeId[],
): Pick<RunResult, 'logs' | 'traceFile'> {
  const [begin, end] = [`${logsName(history)}.`, '.log'];
  const found = readdirSync(folder).filter((file) => file.startsWith(begin) && file.endsWith(end));
  const ids = found
    .map((file) => file.slice(begin.length, -end.length))
    .filter((id) => !ofOtherHistory.test(id))
    .sort();
  const all = [...nodes.filter((node) => ids.includes(node)), ...ids.filter((id) => !nodes.includes(id))];
  const kept = all.map((id) => [id, `${begin}${id}${end}`] as const);
  const traceFile = traceName(logsName(history));
  return {
    ...(kept.length === 0 ? {} : { logs: Object.fromEntries(kept) }),
    ...(existsSync(join(folder, traceFile)) ? { traceFile } : {}),
  };
}

/** The ID of the latest run that has a result. With `before`, the latest run older than that ID. */
export function latestRun(root: string, before?: string): string | undefined {
  let names: string[];
  try {
    names = readdirSync(root);
  } catch {
    return undefined;
  }
  return names
    .filter((name) => (before === undefined || name < before) && existsSync(join(root, name, resultName)))
    .sort()
    .at(-1);
}

/**
 * Reads one of pitchpole's histories. It is compressed if its name ends in `.gz`.
 *
 * @throws HarnessError (`bad-input`) if the file cannot be read or is not a history.
 */
export function readHistory(file: string): ReadHistory {
  if (!file.endsWith('.gz')) return readUncompressed(file);
  let text: string;
  try {
    text = gunzipSync(readFileSync(file)).toString();
  } catch (cause) {
    const message = `\`${file}\` cannot be read: ${(cause as Error).message}.`;
    throw new HarnessError({ code: 'bad-input', message, hint: 'Pass the path of a history.', cause });
  }
  return parseHistory(text, file);
}

/**
 * Reads the `result.json` of any release, without its histories.
 *
 * @throws HarnessError (`bad-input`) if the folder has no valid result.
 */
export function readResult(folder: string): SuiteResult {
  const file = join(folder, resultName);
  let text: string;
  try {
    text = readFileSync(file, 'utf8');
  } catch (cause) {
    throw new HarnessError({
      code: 'bad-input',
      message: `\`${folder}\` holds no run: there is no \`${resultName}\` in it.`,
      hint: 'Pass a folder under `.pitchpole/runs`.',
      cause,
    });
  }
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (cause) {
    throw new HarnessError({
      code: 'bad-input',
      message: `\`${file}\` is not JSON: ${(cause as Error).message}.`,
      hint: 'Run the patterns again.',
      cause,
    });
  }
  const parsed = (isFormat1(value) ? format1Schema : resultSchema).safeParse(value);
  if (!parsed.success) {
    const issue = parsed.error.issues[0];
    throw new HarnessError({
      code: 'bad-input',
      message: `\`${file}\` is not a result of pitchpole: ${issue?.path.join('.')}: ${issue?.message}.`,
      hint: 'Run the patterns again.',
    });
  }
  return isFormat1(value) ? upgradeResult(value) : (value as SuiteResult);
}

const resultName = 'result.json';

export const withoutHistories = (key: string, value: unknown): unknown => (key === 'history' ? undefined : value);
