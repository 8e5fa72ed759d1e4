/**
 * The registry as a module, for worker threads. Functions cannot be sent to a thread, so the config file is part of this
 * module's URL (`registry.js?config=…`), and each thread that imports the URL builds the same registry.
 * Import only types from here: the build would move a shared module into a chunk, whose URL has no query.
 */
import { getEnvironmentData } from 'node:worker_threads';
import type { Definitions } from '../targets/catalogue/definitions.ts';
import { buildRegistry, loadBuiltInTargets, type Registry } from './build-registry.ts';
import type { Databases } from './databases/targets.ts';

export { type Registry, registryUrl } from './build-registry.ts';

const parameters = new URL(import.meta.url).searchParams;
const builtInTargets = await loadBuiltInTargets(parameters.get('builtIn') !== 'false');

const nodes = parameters.has('nodes') ? Number(parameters.get('nodes')) : undefined;

const file = parameters.get('config') ?? undefined;

export const registryOf = (config: Definitions): Registry => buildRegistry(config, builtInTargets, nodes, file);

// The config loader imports the option table. A thread that needs neither starts in half the time.
const config = file === undefined ? {} : await (await import('./options/config.ts')).loadConfig(file);

const databases = getEnvironmentData(parameters.get('databases') ?? '') as Databases | undefined;
const registry =
  databases === undefined
    ? registryOf(config)
    : (await (await import('./databases/index.ts')).registryOfDatabases(config, databases)).registry;

export const { targets, workloads, nemeses, publicVariables = [], privateVariables = [] } = registry;
