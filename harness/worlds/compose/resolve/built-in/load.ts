/** Loads Compose files into one model: applies `extends` and `include`, and merges the files in order. */
import { statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { entriesOf, isMapping, type Mapping, mapValues } from '../request.ts';
import { asMapping, asString, expected, merge } from './fields.ts';
import { interpolateAll, readEnvFile, readYaml } from './files.ts';
import { type Context, refuse, report, type Variables, within } from './problems.ts';
import { project, service } from './schema.ts';
import { parseEnvFile } from './variables.ts';

/** `at.variables`, plus the variables of `envFiles` that it does not have. Default: `.env` in the folder, if there is one. */
export function loadVariables(envFiles: readonly string[], at: Context): Variables {
  const dotEnv = join(at.folder, '.env');
  const defaults = statSync(dotEnv, { throwIfNoEntry: false })?.isDirectory() === false ? [dotEnv] : [];
  const own = new Map<string, string>();
  for (const file of envFiles.length > 0 ? envFiles : defaults) {
    const outer = () => new Map([...own, ...at.variables]);
    inFile(file, at, () => parseEnvFile(readEnvFile(file), outer(), own));
  }
  return new Map([...own, ...at.variables]);
}

export const inFile = <T>(file: string, at: Context, read: (at: Context) => T) =>
  within({ ...at, path: '' }, file, read);

/** @param parents the files that include these, to detect a cycle */
export function loadModel(files: readonly string[], at: Context, parents: readonly string[] = []): Mapping {
  let model: Mapping = {};
  for (const file of files) {
    if (parents.includes(file)) refuse(`includes \`${file}\` in a cycle`);
    inFile(file, at, (inner) => {
      model = merge(project, model, loadFile(file, inner, [...parents, file])) as Mapping;
    });
  }
  for (const [, { build }] of entriesOf(model.services)) if (isMapping(build)) build.context ??= at.folder;
  return model;
}

function loadFile(file: string, fileAt: Context, parents: readonly string[]): Mapping {
  const at = { ...fileAt, path: '' };
  const { include = [], services = {}, ...rest } = interpolateAll(readYaml(file, fileAt), at) as Mapping;
  const own = within(at, 'services', (inner) =>
    mapValues(asMapping(services), (_, name) => within(inner, name, (it) => loadService(name, services, it, [])) ?? {}),
  );
  const overrides = project.read({ ...rest, services: own }, at);
  let model: Mapping = {};
  for (const [index, entry] of (Array.isArray(include)
    ? include
    : expected('a list in `include`', include)
  ).entries()) {
    within({ ...at, path: 'include' }, index, (inner) => {
      const included = loadIncluded(entry, inner, parents);
      for (const [section, members] of Object.entries(included)) {
        const clash = entriesOf(members).find(([name]) => Object.hasOwn(model[section] ?? {}, name));
        if (clash !== undefined) report(inner, `defines \`${section}.${clash[0]}\` again`);
      }
      model = merge(project, model, included) as Mapping;
    });
  }
  return merge(project, model, overrides) as Mapping;
}

function loadService(name: string, services: unknown, at: Context, chain: readonly string[]): unknown {
  if (!/^[\w.-]+$/.test(name)) refuse('is not a valid service name');
  if (!Object.hasOwn(asMapping(services), name)) refuse(`extends \`${name}\`, which is not defined`);
  const { extends: parent, ...own } = asMapping(asMapping(services)[name]);
  const result = service.read(own, at);
  if (parent === undefined) return result;
  const { service: base, file } = typeof parent === 'string' ? { service: parent, file: undefined } : asMapping(parent);
  const path = file === undefined ? undefined : localFile(file, at);
  const link = [at.folder, name, path, base].join('\n');
  if (chain.includes(link)) refuse('extends itself');
  const inherited = within({ ...at, folder: path === undefined ? at.folder : dirname(path) }, 'extends', (inner) => {
    const source =
      path === undefined ? { services } : inFile(path, inner, (it) => interpolateAll(readYaml(path, it), it));
    return source && loadService(asString(base ?? null), asMapping(source).services ?? {}, inner, [...chain, link]);
  });
  return merge(service, inherited, result);
}

function loadIncluded(entry: unknown, at: Context, parents: readonly string[]): Mapping {
  const {
    path = null,
    env_file: envFiles = [],
    project_directory: directory,
  } = isMapping(entry) ? entry : { path: entry };
  const [files = [], env = []] = [path, envFiles].map((paths) => [paths].flat().map((file) => localFile(file, at)));
  const folder = directory === undefined ? dirname(files[0] ?? '') : localFile(directory, at);
  const variables = loadVariables(env, { ...at, folder });
  const { name: _name, version: _version, ...model } = loadModel(files, { ...at, folder, variables }, parents);
  // Compose versions disagree about which variables these names are looked up in.
  const bareNames = entriesOf(model.services).flatMap(([, { environment }]) => entriesOf(environment));
  for (const [name, value] of bareNames) {
    if (value === null && variables.has(name) && !at.variables.has(name)) report(at, `gives \`${name}\` no value`);
  }
  return model;
}

function localFile(value: unknown, { folder }: Context): string {
  const file = asString(value);
  return /:\/\/|^(git@|github\.com\/)/.test(file) ? refuse(`is the remote file \`${file}\``) : resolve(folder, file);
}
