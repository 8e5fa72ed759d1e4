/** The fallback for machines without Docker Compose. It either gives Compose's result or names what it cannot read. */
import { existsSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { HarnessError } from '#harness/core/util/errors';
import {
  contentVariables,
  entriesOf,
  INSTALL_COMPOSE,
  isMapping,
  type Mapping,
  mapValues,
  type Request,
  type Resolution,
} from '../request.ts';
import { checkProject, referencesOf } from './consistency.ts';
import { print } from './fields.ts';
import { readEnvFile, readYaml } from './files.ts';
import { inFile, loadModel, loadVariables } from './load.ts';
import { type Context, report, type Variables, within } from './problems.ts';
import { project as schema } from './schema.ts';
import { interpolate, parseEnvFile, parseRawEnvFile } from './variables.ts';

export function resolveBuiltIn(request: Request): Resolution {
  const { files, folder, profiles, envFiles, environment } = request;
  const inherited = Object.entries(environment).filter((entry): entry is [string, string] => entry[1] !== undefined);
  const outer: Context = { path: '', folder, variables: new Map(inherited), problems: new Set() };
  const named = environment.COMPOSE_ENV_FILES?.split(',')
    .filter(Boolean)
    .map((file) => resolve(folder, file));
  const chosen = envFiles.length > 0 ? envFiles : (named ?? []);
  const isDisabled = chosen.length === 0 && /^(1|t|true)$/i.test(environment.COMPOSE_DISABLE_ENV_FILE ?? '');
  const given = isDisabled ? outer.variables : loadVariables(chosen, outer);
  const name = projectName(files, { ...outer, variables: given });
  const variables = new Map([...given, ['COMPOSE_PROJECT_NAME', name]]);
  const at = { ...outer, variables };

  const { version: _version, ...model } = loadModel(files, at);
  const enabled =
    profiles.length > 0 ? profiles : (given.get('COMPOSE_PROFILES') ?? '').split(',').map((p) => p.trim());
  const isEnabled = (own: unknown) =>
    !Array.isArray(own) || own.length === 0 || enabled.some((profile) => profile === '*' || own.includes(profile));
  const active = entriesOf(model.services).filter(([, service]) => isEnabled(service.profiles));
  const services = Object.fromEntries(active.map(([key, service]) => [key, completeService(service, at)]));
  const declared = { ...model, networks: { default: {}, ...(model.networks as Mapping) } };
  // A value that was refused is missing from the model, which would cause misleading reports here.
  if (at.problems.size === 0) checkProject(declared, services, at);
  if (at.problems.size > 0) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `The built-in Compose reader cannot resolve \`${files[0]}\`: ${[...at.problems].join('; ')}.`,
      hint: `Supply what is missing, or correct the file. If nothing is wrong with it, it needs Docker Compose. ${INSTALL_COMPOSE}`,
    });
  }
  const project = print(schema, { name, services, ...usedResources(declared, services, name) }) as Mapping;
  const used = contentVariables(project);
  return { project, variables: Object.fromEntries([...variables].filter(([key]) => used.includes(key))) };
}

function projectName(files: readonly string[], at: Context): string {
  const normalize = (name: string) =>
    name
      .toLowerCase()
      .replace(/[^a-z0-9_-]/g, '')
      .replace(/^[_-]+/, '');
  const forced = at.variables.get('COMPOSE_PROJECT_NAME');
  if (forced && normalize(forced) !== forced) {
    report(
      { ...at, path: 'COMPOSE_PROJECT_NAME' },
      `must have only lowercase letters, digits, - and _, not \`${forced}\``,
    );
  }
  if (forced) return forced;
  const written = files.map((file) => inFile(file, at, (inner) => readYaml(file, inner).name)).findLast(Boolean);
  const expand = () => interpolate(String(written), (name) => at.variables.get(name));
  const name = normalize(written === undefined ? basename(at.folder) : (within(at, 'name', expand) ?? 'refused'));
  if (name === '') report({ ...at, path: 'name' }, 'must be set to a name with a letter or digit');
  return name;
}

/** Adds the defaults and implied dependencies, and folds `env_file` into `environment`. */
function completeService({ env_file: envFiles = [], ...service }: Mapping, at: Context): Mapping {
  const own = fillIn(service.environment, at.variables);
  const assigned = Object.entries(own).filter((entry): entry is [string, string] => entry[1] !== null);
  const fromFiles = new Map(assigned);
  for (const { path, required, format } of envFiles as { path: string; required?: boolean; format?: string }[]) {
    if (path === undefined || (required === false && !existsSync(path))) continue;
    const parse = format === 'raw' ? parseRawEnvFile : parseEnvFile;
    inFile(path, at, () => parse(readEnvFile(path), new Map([...assigned, ...at.variables]), fromFiles));
  }
  service.environment = { ...Object.fromEntries(fromFiles), ...own };

  const { build, deploy, scale, links = [], volumes_from: sharing = [], network_mode: mode, ipc, pid, uts } = service;
  if (isMapping(build)) {
    const args = Object.entries(fillIn(build.args, at.variables)).filter(([, value]) => value !== null);
    const dockerfile = 'dockerfile_inline' in build ? {} : { dockerfile: 'Dockerfile' };
    service.build = { ...dockerfile, ...build, args: Object.fromEntries(args) };
  }
  if (isMapping(deploy) && scale !== undefined) service.deploy = { replicas: scale, ...deploy };
  if (mode === undefined && !('provider' in service) && entriesOf(service.networks).length === 0) {
    service.networks = { default: null };
  }
  const namespaces = [mode, ipc, pid, uts].flatMap((value) => /^service:(.*)/.exec(String(value))?.[1] ?? []);
  const implied = (targets: string[], restart: boolean) =>
    targets.map((target) => [target.split(':')[0], { condition: 'service_started', restart }]);
  const volumeOwners = (sharing as string[]).filter((owner) => !owner.startsWith('container:'));
  const dependencies = [...implied(volumeOwners, false), ...implied([...(links as string[]), ...namespaces], true)];
  return { ...service, depends_on: Object.fromEntries([...dependencies, ...entriesOf(service.depends_on)]) };
}

const fillIn = (names: unknown, variables: Variables): Mapping =>
  mapValues((names ?? {}) as Mapping, (value, name) => value ?? variables.get(name) ?? null);

/** The networks, volumes, secrets and configs that the services use, each with its full name. */
function usedResources(model: Mapping, services: Mapping, project: string): Mapping {
  const references = entriesOf(services).flatMap(([, service]) => referencesOf(service));
  const sections: Record<string, Mapping> = {};
  for (const [section, key] of references) {
    const resource = (model[section] as Record<string, Mapping>)[key];
    sections[section] = {
      ...sections[section],
      [key]: { name: resource?.external ? key : `${project}_${key}`, ...resource },
    };
  }
  return sections;
}
