/** `pitchpole replay` of a probe: configures the target again, from the flags or from the header of the history. */
import type { RecordedConfig } from '../../harness/configuration/configure.ts';
import type { HistoryHeader } from '../../harness/core/model/types.ts';
import type { Context } from '../context.ts';
import type { Project } from '../lookup.ts';
import type { ResolvedSettings } from '../options/options.ts';
import { configurableTarget, configureProject } from './choose.ts';

export interface ReplaySetup {
  readonly project: Project;
  readonly resolved: ResolvedSettings;
  /** The flags that repeat the configuration. */
  readonly flags: readonly string[];
}

/**
 * Returns the project and the settings unchanged unless a probe is replayed.
 *
 * @param what the pattern, or the header of a stored history
 */
export function withRecordedConfig(
  { folder, stderr }: Context,
  project: Project,
  resolved: ResolvedSettings,
  what: string | HistoryHeader,
): ReplaySetup {
  const { settings, origins } = resolved;
  const header = typeof what === 'string' ? undefined : what;
  const recorded = header?.variant.systemConfig as RecordedConfig | undefined;
  const pattern = typeof what === 'string' ? what : (what.pattern ?? what.target);
  const base = configurableTarget(project, [pattern], settings);
  if (base === undefined) return { project, resolved, flags: [] };
  const wanted = {
    systemConfig: settings.systemConfig ?? recorded?.files,
    set: { ...recorded?.set, ...settings.set },
    nodes: settings.nodes ?? header?.nodes.length,
  };
  const { configured, ...setup } = configureProject(project, base, wanted, folder);
  if (recorded !== undefined && recorded.sha256 !== configured.recorded.sha256) {
    stderr.write('The configuration files have changed since the recorded run. This run uses them as they are now.\n');
  }
  const world = origins.world === 'flag' ? settings.world : 'docker';
  return { ...setup, resolved: { origins, settings: { ...settings, world, set: undefined, nodes: undefined } } };
}
