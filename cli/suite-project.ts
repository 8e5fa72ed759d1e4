/** The project for a command after `--`: one service, from the config file or the Compose file, with that command as its suite. */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import which from 'which';
import { buildRegistry } from '../controller/build-registry.ts';
import type { Context } from '../controller/context.ts';
import { composeFilesOf } from '../controller/databases/choose.ts';
import { allPatterns, filterNames, type Project } from '../controller/lookup.ts';
import { resolveSettings } from '../controller/options/options.ts';
import { suggestion } from '../controller/options/values.ts';
import { defineService } from '../harness/assembly/define-service.ts';
import { keysBesideSuite, serviceIn, withSuite } from '../harness/assembly/suite.ts';
import { shownCommand } from '../harness/core/secrets/command.ts';
import { HarnessError } from '../harness/core/util/errors.ts';
import { relativePath } from '../harness/core/util/shell.ts';
import type { Service } from '../harness/service/service.ts';
import { storesIn } from '../harness/service/stores/find.ts';
import { composeFile } from '../harness/worlds/compose/compose-file.ts';
import { type ComposeFiles, findComposeFiles } from '../harness/worlds/compose/find-files.ts';
import { fromCompose, serviceNameFor } from './scaffold/containers.ts';

/** `shop` in `shop/races`. */
const serviceOfPattern = /^([a-z][a-z\d-]*)\//;

const badUsage = (message: string, hint: string) => new HarnessError({ code: 'bad-usage', message, hint });

/** @throws HarnessError if there is no such service, or more than one */
export function projectWithSuite(
  context: Context,
  project: Project,
  filters: readonly string[],
  command: readonly string[],
  flags: { readonly compose?: readonly string[] | undefined } = {},
): Project {
  const resolved = resolveSettings({ compose: flags.compose }, context.variables, { ...project.config });
  const compose = composeFilesOf(context, project, resolved);
  const configured = configuredService(project, filters);
  if (configured !== undefined && resolved.origins.compose === 'flag') {
    const message = `--compose does not apply, because the config file defines the containers of \`${configured.name}\`.`;
    throw badUsage(message, 'Remove it, and give the files to `composeFile`.');
  }
  const service = configured ?? composeService(context, project, filters, command, compose);
  const unused = keysBesideSuite(service);
  if (unused.length > 0)
    context.stderr.write(
      `The command sends the requests, so this run does not use \`${unused.join('`, `')}\` of ${service.name}.\n`,
    );
  const target = defineService(withSuite(service, command));
  const isLeftOut = (id: string): boolean =>
    !target.patterns.some((pattern) => pattern.id === id) &&
    allPatterns(project.registry).some(({ pattern }) => pattern.id === id);
  const knownFailures = (project.config.knownFailures ?? []).filter(({ pattern }) => !isLeftOut(pattern));
  const config = { ...project.config, builtIn: false, world: 'docker' as const, targets: [target], knownFailures };
  const suite = shownCommand(command, context.variables, (word) => existsSync(resolve(context.folder, word)));
  const composeFiles = (configured === undefined ? compose : []).map((file) => relativePath(file, context.folder));
  return { ...project, suite, composeFiles, config, registry: buildRegistry(config, {}) };
}

function configuredService({ config }: Project, filters: readonly string[]): Service | undefined {
  const all = (config.targets ?? []).flatMap((target) => serviceIn(target) ?? []);
  if (all.length === 0) return undefined;
  const named = all.filter(({ name }) => filters.some((filter) => `${filter}/`.startsWith(`${name}/`)));
  const [service, second] = named.length > 0 ? named : all;
  if (second !== undefined) {
    throw badUsage(
      `A command tests one service, but the config file has ${all.map(({ name }) => name).join(', ')}.`,
      `Name one, as in \`pitchpole run ${service?.name} -- npm test\`.`,
    );
  }
  if (service?.container !== undefined) return service;
  throw badUsage(
    `A command needs containers, but \`${service?.name}\` has none.`,
    "Add `...composeFile('compose.yaml')`.",
  );
}

function composeService(
  context: Context,
  { registry }: Project,
  filters: readonly string[],
  command: readonly string[],
  compose: readonly string[],
): Service {
  const files = compose.length > 0 ? { files: compose } : findComposeFiles(context.folder, context.variables);
  if (files === undefined) {
    const names = filterNames(registry);
    const stray = command.find((word) => !names.includes(word)) ?? '';
    const isProgram =
      existsSync(resolve(context.folder, stray)) ||
      which.sync(stray, { path: context.variables.PATH, nothrow: true }) !== null;
    const hint = 'Name the Compose file with --compose, or define the service in a config file.';
    throw new HarnessError({
      code: 'no-match',
      message: `This folder has no Compose file to run a command against, and no target or pattern is called \`${stray}\`.`,
      hint: isProgram ? hint : suggestion(stray, names, hint),
    });
  }
  refuseOnlyStores(context, files);
  // A replay command must also work in a checkout whose folder has another name.
  const name = serviceOfPattern.exec(filters[0] ?? '')?.[1] ?? serviceNameFor(context.folder);
  return { name, ...fromCompose(context, files, undefined, undefined).service };
}

function refuseOnlyStores({ folder }: Context, { files, ...options }: ComposeFiles): void {
  const paths = files.map((file) => resolve(folder, file));
  const containers = Object.entries(composeFile(paths, options).helpers([], {}));
  const stores = storesIn(new Map(containers)).map(({ node }) => node);
  if (stores.length === 0 || containers.some(([id, { once }]) => once !== true && !stores.includes(id))) return;
  const problem = `The Compose file has only stores (${stores.join(', ')}) and no application.`;
  throw badUsage(
    `${problem} pitchpole cannot test one that runs on the host or in the process of the tests.`,
    'Add the application as a service in a second file, and give both with --compose. If it has a profile, set COMPOSE_PROFILES.',
  );
}
