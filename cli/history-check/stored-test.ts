/** Finds the definition of the test that produced a stored history, also if `pitchpole list` does not have it. */

import { buildRegistry, loadBuiltInTargets, type Registry } from '../../controller/build-registry.ts';
import { type Project, withNodes } from '../../controller/lookup.ts';
import type { RecordedConfig } from '../../harness/configuration/configure.ts';
import type { HistoryHeader } from '../../harness/core/model/types.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { findTest } from '../../targets/catalogue/find-test.ts';
import type { Target } from '../../targets/catalogue/flaws.ts';
import { ownProgram } from '../../targets/programs/program.ts';

/**
 * Returns a registry that has the test, or else the project's.
 *
 * @throws HarnessError for the test of a configuration whose files are missing or have changed
 */
export async function registryWithTest(project: Project, header: HistoryHeader, folder: string): Promise<Registry> {
  const { registry } = withNodes(project, header.nodes.length);
  if (header.pattern === undefined || findTest(registry, header) !== undefined) return registry;
  const withTarget = (target: Target): Registry => ({ ...registry, targets: { [target.name]: target } });
  if (header.world === 'process') return withTarget(ownProgram('', header.workload).target);
  // The config file may leave out or replace the built-in targets.
  const builtIn = buildRegistry({}, await loadBuiltInTargets(true));
  const base = builtIn.targets[header.target] ?? registry.targets[header.target];
  const recorded = header.variant.systemConfig as RecordedConfig | undefined;
  if (base === undefined || recorded === undefined) return findTest(builtIn, header) === undefined ? registry : builtIn;

  const { configureProject } = await import('../../controller/configuration/choose.ts');
  // No checker depends on a password, so any text can stand for a masked one.
  const set: RecordedConfig['set'] = JSON.parse(JSON.stringify(recorded.set).replaceAll('***', 'masked'));
  const settings = { systemConfig: recorded.files, set, nodes: header.nodes.length };
  const all = { ...project, registry: { ...builtIn, targets: { [base.name]: base } } };
  const { project: extended, configured } = configureProject(all, base, settings, folder);
  if (configured.recorded.sha256 === recorded.sha256) return extended.registry;
  throw new HarnessError({
    code: 'bad-input',
    message: `The checkers of ${header.pattern} depend on ${recorded.files.join(', ')}, which changed after the run.`,
    hint: 'Restore the files, or check only a model with --model.',
  });
}
