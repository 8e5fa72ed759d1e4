/** Combines the definitions of the config file with the built-in ones. */

import { readFileSync } from 'node:fs';
import { validateFaultModel } from '../harness/core/faults/fault-model.ts';
import type { Checker } from '../harness/core/model/verdict.ts';
import { allowReload } from '../harness/run/fresh-modules.ts';
import { namesOf } from '../harness/run/registry.ts';
import { combine, indexByName, type Owner } from '../targets/built-ins.ts';
import { resolveTarget } from '../targets/catalogue/define.ts';
import type { Definitions } from '../targets/catalogue/definitions.ts';
import { findTest, type Registry as RunRegistry } from '../targets/catalogue/find-test.ts';
import type { Target } from '../targets/catalogue/flaws.ts';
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
 * @param nodes the value of `--nodes`
 * @param file the config file
 * @throws HarnessError for any other name collision.
 */
export function buildRegistry(
  config: Definitions,
  builtInTargets: Registry['targets'],
  nodes?: number,
  file?: string,
): Registry {
  const { builtIn = true, nemeses = [], workloads = [], publicVariables = [] } = config;
  const configFile = { name: 'the config file', nemeses, workloads };
  const listed = Object.values(indexByName('targets', [configFile], () => config.targets));
  const ownTargets = Object.fromEntries(listed.map((target) => [target.name, resized(resolveTarget(target), nodes)]));
  Object.values(ownTargets).forEach(validateFaultModel);
  const owners: readonly Owner[] = [...Object.values(ownTargets), configFile];
  // The config file may reuse the names of a built-in target that it replaces or leaves out.
  const removed = extensions.filter(({ name }) => !builtIn || Object.hasOwn(ownTargets, name));
  const isKept = (kind: Kind) => (item: { readonly name: string }) =>
    !(defines(removed, kind, item.name) && defines(owners, kind, item.name));
  const builtInOwners = extensions.map((owner: Owner) => ({
    ...owner,
    nemeses: owner.nemeses?.filter(isKept('nemeses')) ?? [],
    workloads: owner.workloads?.filter(isKept('workloads')) ?? [],
  }));
  const targets = builtIn ? { ...ownTargets, ...builtInTargets, ...ownTargets } : ownTargets;
  // The workloads of packages and contracts are not in `extensions`, which `import 'pitchpole'` loads.
  const unlisted = Object.values(targets).filter(
    (target) => !owners.includes(target) && !extensions.some(({ name }) => name === target.name),
  );
  const privateVariables = variablesReadBy(file).filter((name) => !publicVariables.includes(name));
  const registry = {
    targets,
    publicVariables,
    privateVariables,
    ...combine([...builtInOwners, ...unlisted, ...owners]),
  };
  if (file === undefined) return registry;
  allowReload(registry, async (named) => {
    if (ownTargets[named.target.name] !== named.target) return undefined;
    // A thread without a config file starts faster without its loader.
    const { reloadConfig } = await import('./options/config.ts');
    const registries = buildRegistry(await reloadConfig(file), builtInTargets, nodes, file);
    const found = findTest(registries, namesOf(named));
    return found && { ...found, registries };
  });
  return registry;
}

function resized(target: Target, nodes = target.defaultNodes): Target {
  if (nodes === target.defaultNodes || target.withNodes === undefined) return target;
  try {
    return { ...target, ...target.withNodes(nodes) };
  } catch (error) {
    // A contract that refuses this number must not keep the config's other targets from running.
    return {
      ...target,
      roles() {
        throw error;
      },
    };
  }
}

type Kind = 'nemeses' | 'workloads';

const defines = (owners: readonly Owner[], kind: Kind, name: string): boolean =>
  owners.some((owner) => owner[kind]?.some((item) => item.name === name));

/** The URL from which a worker thread imports the same registry. See `registry.ts`. */
export function registryUrl(configFile: string | undefined, withBuiltInTargets = true): string {
  const url = new URL(import.meta.url.endsWith('.ts') ? './registry.ts' : './registry.js', import.meta.url);
  if (configFile !== undefined) url.searchParams.set('config', configFile);
  if (!withBuiltInTargets) url.searchParams.set('builtIn', 'false');
  return url.href;
}

/** The variables that the config file reads by name. Those of the files that it imports are not found. */
export function variablesReadBy(configFile: string | undefined): string[] {
  const source = configFile === undefined ? '' : readFileSync(configFile, 'utf8');
  const single = [...source.matchAll(/\bprocess\.env(?:\.|\[['"])(\w+)/g)].map(([, name = '']) => name);
  const destructured = [...source.matchAll(/\{([^{}]*)\}\s*=\s*process\.env\b/g)].flatMap(([, names = '']) =>
    names.split(',').map((part) => /\w*/.exec(part.trim())?.[0] ?? ''),
  );
  return [...single, ...destructured];
}
