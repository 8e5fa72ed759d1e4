/** Opens a `progress.json` of format 1. Only its own release can resume it, but `merge` counts its runs, and it accounts for files. */
import { mapValues } from 'es-toolkit';
import type * as format1 from './format-1.ts';
import { upgradeAsked } from './result.ts';
import { upgradeFixedRuns } from './test.ts';

interface StoredProgress extends Pick<format1.Asked, 'twins' | 'overrides'> {
  readonly breed?: boolean;
  readonly flaws: Readonly<Record<string, { readonly acquitted: format1.FixedRuns; readonly done: unknown }>>;
}

/** Returns anything else as it is. */
export function upgradeProgress(stored: unknown): unknown {
  if (!('twins' in Object(stored))) return stored;
  const { twins, overrides, breed = false, flaws, ...options } = stored as StoredProgress;
  const tests = mapValues(flaws, ({ acquitted, done }) => ({ ...upgradeFixedRuns(acquitted), done }));
  return { pitchpole: 2, ...options, ...upgradeAsked({ twins, overrides, guided: breed }), tests };
}
