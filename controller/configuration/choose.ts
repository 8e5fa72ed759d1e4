/** Decides whether a command is about a user's configuration, and puts the configured target in place of the built-in one. */
import { type Configured, configure } from '../../harness/configuration/configure.ts';
import { badUsage } from '../../harness/configuration/files.ts';
import { configPatternIds } from '../../harness/configuration/probes.ts';
import { shellWord } from '../../harness/core/util/shell.ts';
import { refuseUninstalled } from '../../harness/run/uninstalled.ts';
import type { Target } from '../../targets/catalogue/flaws.ts';
import type { Project } from '../lookup.ts';
import type { Settings } from '../options/options.ts';
import { suggestion } from '../options/values.ts';

export type ConfigSettings = Pick<Settings, 'systemConfig' | 'set' | 'nodes'>;

/**
 * The target whose configuration is to be tested, or undefined for an ordinary run.
 *
 * @param filters the targets and patterns from the command line
 * @throws HarnessError if `--system-config` would have no effect on them
 */
export function configurableTarget(
  { registry }: Project,
  filters: readonly string[],
  { systemConfig, set }: ConfigSettings,
): Target | undefined {
  const takers = Object.values(registry.targets).filter(({ configuration }) => configuration !== undefined);
  const isNamedBy = ({ name }: Target, filter: string) => filter === name || configPatternIds(name).includes(filter);
  const target = takers.find((one) => filters.length > 0 && filters.every((filter) => isNamedBy(one, filter)));
  if (systemConfig === undefined) {
    if (target === undefined) return undefined;
    const namesProbe = filters.some((filter) => filter !== target.name);
    return namesProbe || Object.keys(set ?? {}).some((name) => isServerSetting(target, name)) ? target : undefined;
  }
  if (target !== undefined) return target;
  const names = takers.map(({ name }) => name);
  const all = `Name one of: ${names.join(', ')}.`;
  const [first] = filters;
  if (first === undefined || filters.length > 1) throw badUsage('--system-config needs exactly one system.', all);
  const owner = names.find((name) => first.startsWith(`${name}/`));
  if (owner === undefined) throw badUsage(`\`${first}\` does not take --system-config.`, suggestion(first, names, all));
  throw badUsage(
    `\`${first}\` runs with its own settings, so --system-config would have no effect.`,
    `Name the whole target: \`pitchpole run ${owner}\`.`,
  );
}

/** The target's own settings, such as `fencing`, change its patterns instead, unless its configuration file has them too. */
function isServerSetting({ reference, configuration }: Target, name: string): boolean {
  const [main] = Object.values(configuration?.files ?? {});
  const inFile = main?.syntax.parse(main.builtIn ?? '').some((setting) => setting.name === name);
  return !Object.hasOwn(reference, name) || inFile === true;
}

export interface ConfiguredProject {
  readonly project: Project;
  readonly configured: Configured;
  /** The flags that repeat the configuration, without passwords. */
  readonly flags: readonly string[];
}

/** @throws HarnessError if the files or the settings cannot be used */
export function configureProject(
  project: Project,
  base: Target,
  { systemConfig: files = [], set = {}, nodes }: ConfigSettings,
  folder: string,
): ConfiguredProject {
  const { registry } = project;
  const configurations = Object.fromEntries(
    Object.values(registry.targets).flatMap(({ name, configuration }) =>
      configuration ? [[name, configuration]] : [],
    ),
  );
  const { [base.name]: configuration, ...others } = configurations;
  if (configuration === undefined) throw badUsage(`\`${base.name}\` takes no configuration.`, 'See `pitchpole list`.');
  refuseUninstalled(base);
  const configured = configure(base, { target: base.name, configuration, files, set, nodes, folder, others });
  const { target, recorded } = configured;
  const byName = <T extends { readonly name: string }>(items: readonly T[] = []) =>
    Object.fromEntries(items.map((item) => [item.name, item]));
  const extended = {
    ...registry,
    targets: { ...registry.targets, [target.name]: target },
    workloads: { ...registry.workloads, ...byName(target.workloads) },
    nemeses: { ...registry.nemeses, ...byName(target.nemeses) },
  };
  const flags = [
    ...recorded.files.flatMap((file) => ['--system-config', shellWord(file)]),
    ...Object.entries(recorded.set).flatMap(([name, value]) => ['--set', shellWord(`${name}=${value}`)]),
    ...(nodes === undefined ? [] : ['--nodes', String(nodes)]),
  ];
  return { project: { ...project, registry: extended }, configured, flags };
}
