/** In which folder a run keeps its results, and what the run before has left to go on from. */
import { existsSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { SuiteResult } from '../../harness/core/model/finding.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { createStore, latestRun, type RunStore, readSuite, type StoreOptions } from '../../harness/histories/store.ts';
import type { Settings } from '../options/options.ts';

type Places = Pick<Settings, 'out' | 'results'>;

export function openStore(
  folder: string,
  { out, results }: Places,
  id: string,
  options: Pick<StoreOptions, 'full' | 'resumes'> = {},
): RunStore {
  const own = results === undefined ? undefined : emptied(resolve(folder, results));
  return createStore(resolve(folder, out), id, { ...options, ...defined({ folder: own }) });
}

/** The newest result, with what it found. */
export function lastResult(folder: string, { out, results }: Places): SuiteResult {
  const root = resolve(folder, out);
  const own = results === undefined ? undefined : resolve(folder, results);
  if (own !== undefined && existsSync(join(own, 'result.json'))) return readSuite(own, 'findings');
  const latest = latestRun(root);
  if (latest !== undefined) return readSuite(join(root, latest), 'findings');
  throw new HarnessError({
    code: 'bad-input',
    message: `There is no last run below \`${own ?? root}\`.`,
    hint: 'Leave --last-failed out, or say with --out or --results where it is.',
  });
}

const ours = /^(result\.json|progress\.json|\.reserve|.*\.jsonl)$/;

/** The folder itself stays: it may be a volume. */
function emptied(folder: string): string {
  mkdirSync(folder, { recursive: true });
  const names = readdirSync(folder);
  if (names.length > 0 && !names.some((name) => ours.test(name))) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `The folder \`${folder}\` holds other things than results, and would be emptied.`,
      hint: 'Give --results a folder of its own.',
    });
  }
  for (const name of names) rmSync(join(folder, name), { recursive: true, force: true });
  return folder;
}
