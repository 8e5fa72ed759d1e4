/** Decides which stages a change needs. */
import { isEndToEnd } from './selection.ts';

export interface Plan {
  readonly builds: boolean;
  /** Biome's arguments. */
  readonly linted: readonly string[];
  readonly lintsC: boolean;
  readonly lintsPerl: boolean;
  readonly unitTests: readonly string[];
  readonly endToEndTests: readonly string[];
}

/** Only the build checks their types. */
const checkedByBuild = /^(checkers\/(porcupine|elle)|reports\/html\/app)\/.*\.ts$|^scripts\/(build|bundle)\.mjs$/;
const lintRules = /^(biome\.json$|lint\/)/;
/** More might not fit into a command line. */
const maxLintedFiles = 200;

/**
 * @param files all that exist
 * @param isBuilt whether `dist` exists. The type check needs the declarations of the checker packages.
 */
export function planOf(
  changed: readonly string[],
  files: readonly string[],
  tests: readonly string[],
  isBuilt: boolean,
): Plan {
  const hasChanged = (name: RegExp): boolean => changed.some((file) => name.test(file));
  const existing = changed.filter((file) => files.includes(file) && !file.endsWith('.md'));
  const endToEndTests = tests.filter(isEndToEnd);
  return {
    builds: !isBuilt || endToEndTests.length > 0 || hasChanged(checkedByBuild),
    linted: hasChanged(lintRules) || existing.length > maxLintedFiles ? ['.'] : existing,
    lintsC: hasChanged(/^harness\/worlds\/sim\/(linux|native)\/.*\.[chS]$|^scripts\/lint-c\.ts$/),
    lintsPerl: hasChanged(/\.p[lm]$|^scripts\/lint-perl\.ts$/),
    unitTests: tests.filter((test) => !isEndToEnd(test)),
    endToEndTests,
  };
}
