/** `pitchpole run` with a user's configuration: starts the system once, and then runs its probes as a suite. */
import { badUsage } from '../../harness/configuration/files.ts';
import { refuseIgnored, withConfiguration } from '../../harness/configuration/result.ts';
import { checkStart } from '../../harness/configuration/start.ts';
import type { Target } from '../../targets/catalogue/flaws.ts';
import type { Context } from '../context.ts';
import type { Project, SelectedPattern } from '../lookup.ts';
import { type ResolvedSettings, type Settings, settingsNotFor, table } from '../options/options.ts';
import { refuseInapplicable } from '../options/refuse.ts';
import { exitCodeOfSuite } from '../results/outcome.ts';
import { onImage } from '../running/against.ts';
import { openClusters } from '../running/clusters.ts';
import { type ConfigurationTest, runChosen } from '../running/run-suite.ts';
import { configureProject } from './choose.ts';

export async function runConfiguration(
  context: Context,
  opened: Project,
  base: Target,
  filters: readonly string[],
  resolved: ResolvedSettings,
): Promise<number> {
  const settings = settingsFor(resolved);
  const { project, configured: plain, flags } = configureProject(opened, base, resolved.settings, context.folder);
  const all = onImage(
    plain.target.patterns.map((pattern) => ({ target: plain.target, pattern })),
    settings.image,
  );
  const configured = { ...plain, target: all[0]?.target ?? plain.target };
  const log = (text: string): void => context.stderr.write(`${text}\n`);
  const chosen = named(all, filters, base.name);
  const clusters = await openClusters(project, false, log);
  const configuration: ConfigurationTest = {
    flags,
    async start(folder, signal) {
      log(`Starting ${base.name} as ${configured.deployment.topology}`);
      const began = performance.now();
      const started = await checkStart(configured, { createWorld: clusters.createWorld, folder, signal });
      const startMs = performance.now() - began;
      refuseIgnored(started, configured);
      return {
        serves: started.start.outcome === 'serves',
        complete: (suite) =>
          withConfiguration({ ...suite, milliseconds: suite.milliseconds + startMs }, configured, started),
      };
    },
  };
  try {
    const { result } = await runChosen(context, { settings, chosen, project, clusters, filters, configuration });
    return exitCodeOfSuite(result, settings);
  } finally {
    await clusters.close();
  }
}

/** Resets what the config file or the environment has set for other tests. */
function settingsFor({ settings, origins }: ResolvedSettings): Settings {
  refuseInapplicable([{ name: '-w docker', scopes: ['configuration', 'docker'] }], { settings, origins });
  if (origins.world === 'flag' && settings.world !== 'docker') {
    throw badUsage(`A configuration is tested in containers, not in \`${settings.world}\`.`, 'Remove -w.');
  }
  const defaults = Object.fromEntries(settingsNotFor('configuration').map((name) => [name, table[name].fallback]));
  // The configured target has `set` and `nodes` built in.
  return { ...settings, ...defaults, world: 'docker', set: undefined, nodes: undefined };
}

function named(
  all: readonly SelectedPattern[],
  filters: readonly string[],
  target: string,
): readonly SelectedPattern[] {
  const ids = [`${target}/config-start`, ...all.map(({ pattern }) => pattern.id)];
  const missing = filters.find((filter) => filter !== target && !ids.includes(filter));
  if (missing !== undefined)
    throw badUsage(`This configuration has no test \`${missing}\`.`, `It has ${ids.join(', ')}.`);
  return all.filter(({ pattern }) => filters.includes(target) || filters.includes(pattern.id));
}
