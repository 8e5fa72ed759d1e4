/** `pitchpole run`: tells the filters from the command of a suite. */

import type { Context } from '../../controller/context.ts';
import { filterNames, openProject } from '../../controller/lookup.ts';
import { type Flags, run } from '../../controller/running/run.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';

export async function runTests(context: Context, words: readonly string[], flags: Flags): Promise<number> {
  const { folder, afterDashes = [] } = context;
  if (afterDashes.length === 0) return runFilters(context, words, flags);
  const project = await openProject(folder, flags.config, afterDashes);
  const names = filterNames(project.registry);
  if (afterDashes.every((word) => names.includes(word))) return runFilters(context, words, flags);
  const other = flagAgainstCommand(flags);
  if (other !== undefined) {
    const message = `The words after \`--\` are not all targets or patterns, so they are a command, which cannot be combined with ${other}.`;
    throw new HarnessError({ code: 'bad-usage', message, hint: `Remove ${other}: a command tests containers.` });
  }
  const filters = words.slice(0, -afterDashes.length);
  const { projectWithSuite } = await import('../suite-project.ts');
  return run(context, filters, flags, projectWithSuite(context, project, filters, afterDashes, flags));
}

async function runFilters(context: Context, filters: readonly string[], flags: Flags): Promise<number> {
  const files = filters.filter((word) => /\.ya?ml$/i.test(word));
  if (files.length === 0) return run(context, filters, flags);
  if (files.length < filters.length) {
    const message = 'Steps files cannot be combined with targets or patterns, because each file names its own test.';
    throw new HarnessError({ code: 'bad-usage', message, hint: 'Use one command for each.' });
  }
  return (await import('../steps-files.ts')).runStepsFiles(context, files, flags);
}

function flagAgainstCommand({ world, resume, bin }: Flags): string | undefined {
  if (world !== undefined && world !== 'docker') return `-w ${world}`;
  if (resume !== undefined) return '--resume';
  return bin === undefined ? undefined : '--bin';
}
