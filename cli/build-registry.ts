/** Combines the definitions of the config file with the built-in ones. */
import type { Config } from '../harness/config.ts';
import { resolveTarget } from '../harness/core/model/inputs.ts';
import type { Checker } from '../harness/core/model/verdict.ts';
import type { Registry as RunRegistry } from '../harness/run/registry.ts';
import { combine, indexByName, type Owner } from '../targets/built-ins.ts';
import { extensions } from '../targets/extensions.ts';

/** Everything that can be named on the command line. */
export interface Registry extends RunRegistry {
  readonly checkers: Readonly<Record<string, (options: never) => Checker>>;
}

/** Loading the built-in targets takes longer than all the rest, so it is skipped if they are not needed. */
export const loadBuiltInTargets = async (needed: boolean): Promise<Registry['targets']> =>
  needed ? (await import('../targets/catalogue.ts')).targets : {};

/**
 * The targets of the config file come first, and replace built-in targets of the same name.
 *
 * @throws HarnessError for any other name collision.
 */
export function buildRegistry(config: Config, builtInTargets: Registry['targets']): Registry {
  const { builtIn = true, nemeses = [], workloads = [] } = config;
  const configFile = { name: 'the config file', nemeses, workloads };
  const listed = Object.values(indexByName('targets', [configFile], () => config.targets));
  const ownTargets = Object.fromEntries(listed.map((target) => [target.name, resolveTarget(target)]));
  const owners: readonly Owner[] = [...Object.values(ownTargets), configFile];
  // A built-in target that is replaced or left out has no claim to its names.
  const builtInOwners = extensions.map((owner: Owner) =>
    builtIn && !Object.hasOwn(ownTargets, owner.name) ? owner : withoutRedefined(owner, owners),
  );
  return {
    targets: builtIn ? { ...ownTargets, ...builtInTargets, ...ownTargets } : ownTargets,
    ...combine([...builtInOwners, ...owners]),
  };
}

function withoutRedefined(owner: Owner, others: readonly Owner[]): Owner {
  const isFree = (kind: 'nemeses' | 'workloads') => (item: { readonly name: string }) =>
    !others.some((other) => other[kind]?.some(({ name }) => name === item.name));
  return {
    ...owner,
    nemeses: owner.nemeses?.filter(isFree('nemeses')) ?? [],
    workloads: owner.workloads?.filter(isFree('workloads')) ?? [],
  };
}

/** The URL from which a worker thread imports the same registry. See `registry.ts`. */
export function registryUrl(configFile: string | undefined, withBuiltInTargets = true): string {
  const url = new URL(import.meta.url.endsWith('.ts') ? './registry.ts' : './registry.js', import.meta.url);
  if (configFile !== undefined) url.searchParams.set('config', configFile);
  if (!withBuiltInTargets) url.searchParams.set('builtIn', 'false');
  return url.href;
}
