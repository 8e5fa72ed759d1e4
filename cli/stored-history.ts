/** Finds a history in the form in which a run stored it. This module is small because `check` loads it for every file. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Context } from '../controller/context.ts';

/**
 * Returns the path of a readable history: `x.jsonl` also finds `x.jsonl.gz`, and an omitted history is regenerated. Any other path
 * is returned as it is.
 *
 * @throws HarnessError (`bad-input`) if an omitted history cannot be regenerated.
 */
export async function storedHistory(context: Context, path: string, config?: string): Promise<string> {
  const candidates = path.endsWith('.jsonl') ? [path, `${path}.gz`, `${path}.omitted`] : [path];
  const found = candidates.find((candidate) => existsSync(resolve(context.folder, candidate)));
  if (!found?.endsWith('.jsonl.omitted')) return found ?? path;
  return (await import('./regenerate.ts')).restore(context, found, config);
}
