/** A published bug or a current release: a folder in `cases` with a small service around the software, its config, and a `case.env`. */
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parseEnv } from 'node:util';
import { z } from 'zod';

const packages = z
  .string()
  .default('')
  .transform((text) => text.split(' ').filter((name) => name !== ''));
/** Matches failures, which are written as `scenario:anomaly`, and then a space and the ID if a finding has one. */
const failures = z
  .string()
  .min(1)
  .transform((source) => new RegExp(source));

const fields = z.strictObject({
  /** `conda` installs from conda-forge into `/app/env`. `deb` builds an image with Debian's packages. */
  KIND: z.enum(['npm', 'pip', 'go', 'maven', 'cargo', 'conda', 'deb']),
  /** A Node.js library other than a store. Its config has `programs`, for `--world sim`. */
  SIMULATED: z.stringbool().default(false),
  /** The folder with the service's source, relative to `kit`, if it is shared. */
  SERVER: z.string().optional(),
  AFFECTED: packages,
  /** Empty while the bug is open. If a setting avoids the bug, this repeats `AFFECTED`, and the config reads `isControl`. */
  FIXED: packages,
  /** What both releases need too. */
  ALSO: packages,
  /** What both releases need from conda-forge, apart from their own packages. It is installed into `beside`, next to `app`. */
  BESIDE: packages,
  /** The Go module of the release to which both are upgraded. Its program is built into `next`, beside `app`. */
  NEXT: packages,
  /** The npm packages that the config imports, if it needs other versions than this repository has. */
  CLIENT: packages,
  /** A release of pip has no wheel. Its dependencies must then be listed. */
  FROM_SOURCE: z.stringbool().default(false),
  /** The release of Java that the jars need. It is installed from conda-forge, and the case has no source of its own. */
  JAVA: z.string().optional(),
  /** The only pattern to run. Default: all. */
  PATTERN: z.string().optional(),
  /** The anomaly of the reported bug. Absent for a current release, which has only `FIXED` and must pass. */
  SYMPTOM: failures.optional(),
  /** A true failure of the fixed release, which a script confirms without pitchpole, or whose cause is in the software's own log. */
  KNOWN: failures.optional(),
});

export type Case = z.output<typeof fields> & { readonly name: string; readonly folder: string };
export type Release = 'affected' | 'fixed';

const root = fileURLToPath(new URL('./cases/', import.meta.url));

export const readCases = (): Case[] =>
  readdirSync(root).map((name) => {
    const folder = `${root}${name}`;
    return { name, folder, ...fields.parse(parseEnv(readFileSync(`${folder}/case.env`, 'utf8'))) };
  });

export const releasesOf = ({ AFFECTED, FIXED }: Case): Release[] => [
  ...(AFFECTED.length > 0 ? ['affected' as const] : []),
  ...(FIXED.length > 0 ? ['fixed' as const] : []),
];
