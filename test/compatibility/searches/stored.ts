/**
 * The searches that earlier releases stored for the configs in `project/`. Never record them again. In each config, the service
 * `synced` passes and `unsynced` fails.
 */
import { join } from 'node:path';
import { mapRuns } from '#targets/catalogue/map-runs';
import { readSuite } from '#targets/catalogue/read-suite';
import type { RunResult } from '#targets/catalogue/results';
import { restoreRun } from '../records.ts';

export interface StoredSearch {
  /** Its config is `<kind>.config.ts`. */
  readonly kind: 'node' | 'linux' | 'sql';
  readonly record: string;
  /** The anomalies of each history, by the distinct part of its name. */
  readonly histories: Readonly<Record<string, readonly string[]>>;
}

export const storedSearches: readonly StoredSearch[] = [
  {
    kind: 'node',
    record: '902ee51c-node',
    histories: { 'fixed.0x00000001': [], 'fixed.0x00000004': ['lost-write'], 'shrunk.0x00000004-1': ['lost-write'] },
  },
  {
    kind: 'node',
    record: '1fec833c-node',
    histories: { 'fixed.0x00000001': [], 'fixed.0x00000007': ['lost-write'], 'shrunk.0x00000007-1': ['lost-write'] },
  },
  { kind: 'node', record: '1fec833c-steps', histories: { 'fixed.0x00000001': ['lost-write'] } },
  // Slow links, and a `leave` hook without an answer.
  { kind: 'node', record: '902ee51c-node-leave', histories: { 'fixed.0x00000016': [] } },
  // Those too, and crash sites without `repairsTornWrites`.
  { kind: 'node', record: '902ee51c-node-long', histories: { 'fixed.0x00000021': [] } },
  {
    kind: 'linux',
    record: '902ee51c-linux',
    histories: { 'fixed.0x00000001': [], 'fixed.0x00000004': ['stale-read'], 'shrunk.0x00000004-1': ['stale-read'] },
  },
  // One run without `--search`, mostly of crash sites without `repairsTornWrites`.
  { kind: 'linux', record: '902ee51c-linux-long', histories: { 'fixed.0x00000001': [] } },
  {
    kind: 'sql',
    record: '902ee51c-sql',
    histories: {
      'fixed.0x00000001': [],
      'fixed.0x00000002': ['incompatible-order', 'lost-write'],
      'shrunk.0x00000002-1': ['incompatible-order', 'lost-write'],
    },
  },
  // One run without `--search`.
  { kind: 'sql', record: '902ee51c-sql-long', histories: { 'fixed.0x00000001': [] } },
];

export const restoreSearch = ({ record }: StoredSearch, folder: string): string => restoreRun(record, folder);

/** Finds a history's run in the result of a restored search. */
export function storedRun(search: string, name: string): RunResult & { readonly file: string } {
  const runs: RunResult[] = [];
  for (const finding of readSuite(search).findings) {
    mapRuns(finding, (run) => {
      runs.push(run);
      return run;
    });
  }
  const run = runs.find(({ file }) => file?.endsWith(`.${name}.jsonl`));
  if (run?.file === undefined) throw new Error(`The result in ${search} has no history \`${name}\`.`);
  return { ...run, file: join(search, run.file) };
}
