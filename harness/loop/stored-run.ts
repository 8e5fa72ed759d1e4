/** Performs one run on this thread, and writes its history and logs while it goes on. */
import { join } from 'node:path';
import { listLogs, logsName, type RunStore } from '../histories/store.ts';
import type { FullRunResult, RunConfig } from '../run/run.ts';

export type Output = Required<Pick<RunConfig, 'sink' | 'rewrite' | 'logs'>>;

/** @param file the name of the history in the store */
export async function storedRun(
  store: RunStore,
  file: string,
  run: (output: Output) => Promise<FullRunResult>,
): Promise<Omit<FullRunResult, 'interrupted'> & { readonly file: string }> {
  const history = store.openHistory(file);
  const { interrupted: _, ...result } = await run({
    sink: history.sink,
    rewrite: (lines) => store.saveHistory(file, lines),
    logs: join(store.folder, logsName(file)),
  }).finally(history.close);
  return { ...result, file, ...listLogs(store.folder, file, result.history.header.nodes) };
}
