/** Reads what was recorded from earlier releases. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';

export function readRecord<T>(name: string): T {
  const bytes = readFileSync(new URL(name, import.meta.url));
  return JSON.parse((name.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString()) as T;
}

/** Writes the files of the run that `commit` stored, and returns their folder. */
export function restoreRun(commit: string, folder: string): string {
  const run = join(folder, 'runs', commit);
  mkdirSync(run, { recursive: true });
  for (const [name, text] of Object.entries(readRecord<Record<string, string>>(`${commit}-run.json.gz`)))
    writeFileSync(join(run, name), text, name.endsWith('.gz') ? 'base64' : 'utf8');
  return run;
}
