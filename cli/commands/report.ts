/** `pitchpole report`: regenerates the reports of a stored run and prints the path. */

import { existsSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import type { Context } from '../../controller/context.ts';
import { openProject } from '../../controller/lookup.ts';
import { resolveSettings } from '../../controller/options/options.ts';
import { comparedWithNeighbours } from '../../controller/results/nights.ts';
import { refuseForeign, reservedIn } from '../../controller/results/own-files.ts';
import { writeReportFiles } from '../../controller/results/reporting.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { addToManifest } from '../../harness/histories/retention.ts';
import { latestRun } from '../../harness/histories/store.ts';
import { appName } from '../../reports/html/assets.ts';
import { pageName } from '../../reports/model.ts';
import { readSuite } from '../../targets/catalogue/read-suite.ts';
import { withOmitted } from '../regenerate.ts';

interface Flags {
  readonly out?: string;
  readonly config?: string;
}

export async function report(context: Context, run: string | undefined, { out, config }: Flags): Promise<number> {
  const project = await openProject(context.folder, config, []);
  const { settings } = resolveSettings({ out }, context.variables, { ...project.config });
  const root = resolve(context.folder, settings.out);
  const folder = run === undefined ? newest(root, settings.out) : folderOf(run, root, context.folder);
  const { suite, incomplete } = await withOmitted(context, readSuite(folder), folder, {
    config,
    workers: settings.workers,
  });
  const patterns = suite.findings.map(({ pattern }) => pattern.id);
  refuseForeign(reservedIn(folder, patterns).filter((path) => /\.(html|js|xml)$/.test(path)));
  // The original page shows histories that a new one would lack.
  const keptPages = incomplete.map(pageName).filter((name) => existsSync(join(folder, name)));
  // Earlier releases did not store the comparison.
  const compared = suite.changes === undefined ? comparedWithNeighbours(suite, folder) : suite;
  const paths = await writeReportFiles(compared, folder, { reporter: ['junit', 'html'], json: false, keptPages });
  addToManifest(folder, [...paths.map((path) => basename(path)), appName]);
  context.stdout.write(`${paths.at(-1)}\n`);
  return 0;
}

function newest(root: string, shown: string): string {
  const id = latestRun(root);
  if (id !== undefined) return join(root, id);
  throw new HarnessError({
    code: 'bad-input',
    message: `There is no run in \`${shown}\`.`,
    hint: 'Start one with `pitchpole run`, or pass the results folder with --out.',
  });
}

/** `run` is a folder, or the ID of a run under the root. */
function folderOf(run: string, root: string, workingFolder: string): string {
  const found = [resolve(workingFolder, run), join(root, run)].find((folder) => existsSync(folder));
  if (found !== undefined) return found;
  throw new HarnessError({
    code: 'bad-input',
    message: `There is no run \`${run}\`.`,
    hint: `Pass a folder, or the ID of a run in \`${root}\`.`,
  });
}
