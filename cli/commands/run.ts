/** `pitchpole run`: tells the filters from the command of a suite. */
import type { Context } from '../../controller/context.ts';
import { filterNames, openProject } from '../../controller/lookup.ts';
import { type Flags, run } from '../../controller/running/run.ts';

export async function runTests(context: Context, words: readonly string[], flags: Flags): Promise<number> {
  const { folder, afterDashes = [] } = context;
  if (afterDashes.length === 0) return run(context, words, flags);
  const project = await openProject(folder, flags.config, afterDashes);
  const names = filterNames(project.registry);
  if (afterDashes.every((word) => names.includes(word))) return run(context, words, flags);
  const filters = words.slice(0, -afterDashes.length);
  const { projectWithSuite } = await import('../suite-project.ts');
  return run(context, filters, flags, projectWithSuite(context, project, filters, afterDashes));
}
