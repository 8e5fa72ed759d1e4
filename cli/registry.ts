/**
 * Everything that can be named on the command line. Our own maps, and what the config file adds.
 *
 * The config file is part of the module's address (`registry.js?config=…`). So a worker thread that
 * imports the same address sees the same targets, without a function ever crossing a thread.
 */
import type { Config } from '../harness/config.ts';
import type { Checker } from '../harness/core/model/verdict.ts';
import type { Registry as RunRegistry } from '../harness/run/registry.ts';
import * as shipped from '../targets/catalogue.ts';

export interface Registry extends RunRegistry {
  readonly checkers: Readonly<Record<string, (options: never) => Checker>>;
}

/** What the config file brings, and after it what ships. */
export function registryOf(config: Config): Registry {
  const own = shipped.broughtBy(config.targets ?? []);
  return {
    targets: targetsOf(config),
    workloads: { ...shipped.workloads, ...own.workloads, ...shipped.byName(config.workloads) },
    nemeses: { ...shipped.nemeses, ...own.nemeses, ...shipped.byName(config.nemeses) },
    checkers: { ...shipped.checkers, ...own.checkers },
  };
}

/** Those of the config file come first, and replace those that ship under the same name. */
function targetsOf({ targets: own, builtIn = true }: Config): Registry['targets'] {
  const first = shipped.byName(own);
  return builtIn ? { ...first, ...shipped.targets, ...first } : first;
}

/** The address of this module for a worker thread that shall know the config file too. */
export function registryUrl(configFile: string | undefined): string {
  const address = new URL(import.meta.url);
  address.search = '';
  if (configFile !== undefined) address.searchParams.set('config', configFile);
  return address.href;
}

const file = new URL(import.meta.url).searchParams.get('config');

/** What reads config files also reads flags: a worker thread that needs neither starts in half the time. */
const load = async (path: string): Promise<Config> => (await import('./options/config.ts')).loadConfig(path);

export const { targets, workloads, nemeses } = registryOf(file === null ? {} : await load(file));
