/** Loads the file of one role with everything that it includes, and applies `--set` to it. */

import { existsSync, readdirSync, readlinkSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, posix, resolve } from 'node:path';
import { escapeRegExp } from 'es-toolkit';
import type { ConfigSetting, FileRole, Include, Syntax } from '../core/model/configuration.ts';
import type { Adaptation, Place } from '../core/model/configuration-report.ts';
import { relativePath } from '../core/util/shell.ts';
import { badFile, readConfigFile } from './read-file.ts';
import { applyEdits, lineFinder, withLastLine } from './text.ts';

/** Stops a pattern such as `/*` from copying a whole folder tree. */
const maxFiles = 200;

export interface Source {
  readonly name: string;
  /** Undefined for a built-in file. */
  readonly hostPath: string | undefined;
  readonly containerPath: string;
  /** As it was read, before `--set`. */
  readonly original: string;
  text: string;
  settings: readonly ConfigSetting[];
  /** For each include directive, in order: the files that it reads, and its text in the container. */
  readonly includes: { readonly sources: readonly Source[]; readonly text: string }[];
}

/** The files of one role. */
export interface RoleSources {
  readonly syntax: Syntax;
  readonly isMalformed: FileRole['isMalformed'];
  /** The main file is the first. */
  readonly sources: readonly [Source, ...Source[]];
  /** In the order in which the server reads them. */
  readonly settings: readonly ConfigSetting[];
  /** The changes that loading made. */
  readonly adaptations: readonly Adaptation[];
  placeOf(setting: ConfigSetting): Place;
}

export interface SourceRequest {
  readonly role: string;
  readonly kind: FileRole;
  /** The user's file, or else the built-in text. */
  readonly from: { readonly path: string } | { readonly builtIn: string };
  readonly set: Readonly<Record<string, string>>;
  /** The working directory. */
  readonly folder: string;
}

export const setFlag = '--set';

/** @throws HarnessError if a file cannot be read, or if an include is missing or circular */
export function loadSources(request: SourceRequest): RoleSources {
  const { syntax, isMalformed } = request.kind;
  const adaptations: Adaptation[] = [];
  const sources = readAll(request, adaptations);
  for (const [name, value] of Object.entries(request.set)) adaptations.push(...assign(sources, syntax, name, value));
  const inOrder = (source: Source): ConfigSetting[] => {
    const included = new Map(includesOf(source, syntax).map(({ setting, sources }) => [setting, sources]));
    return source.settings.flatMap((setting) => [
      setting,
      ...(included.get(setting) ?? []).flatMap(inOrder).map((inner) => ({ includedBy: setting, ...inner })),
    ]);
  };
  const isAssigned = ({ name }: ConfigSetting): boolean => Object.keys(request.set).some((set) => isSame(set, name));
  return {
    syntax,
    isMalformed,
    sources,
    settings: inOrder(sources[0]),
    adaptations,
    placeOf: (setting) => (isAssigned(setting) ? { file: setFlag } : { file: setting.file, line: setting.line }),
  };
}

/** The include directives of a file, each with what it reads. */
export function includesOf({ settings, includes }: Source, syntax: Syntax) {
  const directives = settings.filter((setting) => syntax.includeOf?.(setting) !== undefined);
  return directives.flatMap((setting, index) => {
    const include = includes[index];
    return include === undefined ? [] : [{ setting, ...include }];
  });
}

function readAll({ role, kind, from, folder }: SourceRequest, adaptations: Adaptation[]): [Source, ...Source[]] {
  const { syntax, fileName } = kind;
  const root = `/config/${role}`;
  const create = (name: string, text: string, containerPath: string, hostPath?: string): Source => {
    const settings = settingsIn(text, name, syntax);
    return { name, hostPath, containerPath, original: text, text, settings, includes: [] };
  };
  if ('builtIn' in from) return [create(`built-in ${fileName}`, from.builtIn, `${root}/${fileName}`)];

  const loaded = new Map<string, Source>();
  const folders: string[] = [];
  const inContainer = (path: string): string => {
    if (!folders.includes(dirname(path))) folders.push(dirname(path));
    return posix.join(root, String(folders.indexOf(dirname(path)) + 1), basename(path));
  };
  const load = (path: string, containerPath: string, parents: readonly string[]): Source => {
    const name = relativePath(path, folder);
    if (parents.includes(path)) throw badFile(`\`${name}\` includes itself.`, 'Remove the circular include.');
    const known = loaded.get(path);
    if (known !== undefined) return known;
    if (loaded.size === maxFiles) throw badFile(`The includes have more than ${maxFiles} files.`, 'Check their paths.');
    const { text, isUtf8 } = readConfigFile(followLink(path, dirname(from.path)), name);
    if (!isUtf8) adaptations.push({ file: name, because: 'bytes that are not valid UTF-8 were replaced' });
    const source = create(name, text, containerPath, path);
    loaded.set(path, source);
    for (const setting of source.settings) {
      const include = syntax.includeOf?.(setting);
      if (include === undefined) continue;
      const base = include.isFromMainFile === true ? from.path : path;
      const { pattern, paths } = findIncluded(include, setting, dirname(base));
      const sources = paths.map((included) => load(included, inContainer(included), [...parents, path]));
      source.includes.push({ sources, text: paths.length === 0 ? '' : include.withPath(inContainer(pattern)) });
    }
    return source;
  };
  const main = load(from.path, `${root}/${fileName}`, []);
  return [main, ...[...loaded.values()].slice(1)];
}

/** A path that only the production machine has, such as `/etc/app/conf.d/a.conf`, is also looked for beside the including file. */
function candidatesOf(path: string, from: string): string[] {
  const parts = isAbsolute(path) ? path.split('/').filter(Boolean) : [];
  // The last part alone could be a pattern that matches the including file.
  const tails = parts.map((_, index) => parts.slice(index).join('/')).filter((tail) => !tail.startsWith('*'));
  return [path, ...tails].map((candidate) => resolve(from, candidate));
}

/** Undefined unless the path is a link to an absolute path. */
function linkTargetOf(path: string): string | undefined {
  try {
    return [readlinkSync(path)].find(isAbsolute);
  } catch {
    return undefined;
  }
}

/** The links in a copy of a tree, such as those of `sites-enabled`, still point to the production machine's paths. */
function followLink(path: string, from: string): string {
  const target = linkTargetOf(path);
  return (target && candidatesOf(target, from).find(existsSync)) ?? path;
}

function findIncluded({ path, isOptional = path.includes('*') }: Include, { file, line }: ConfigSetting, from: string) {
  for (const pattern of candidatesOf(path, from)) {
    const paths = matchesOf(pattern);
    if (paths.length > 0) return { pattern, paths };
  }
  if (isOptional) return { pattern: path, paths: [] };
  throw badFile(
    `${file}:${line} includes \`${path}\`, which does not exist.`,
    `Put it beside \`${file}\`, or remove the line.`,
  );
}

function matchesOf(pattern: string): string[] {
  const [folder, name] = [dirname(pattern), basename(pattern)];
  if (!name.includes('*')) return existsSync(pattern) || linkTargetOf(pattern) !== undefined ? [pattern] : [];
  const literals = name.split('*').map(escapeRegExp);
  const matcher = new RegExp(`^(?!\\.)${literals.join('.*')}$`);
  const entries = existsSync(`${folder}/`) ? readdirSync(folder, { withFileTypes: true }) : [];
  return entries
    .filter((entry) => matcher.test(entry.name) && !entry.isDirectory())
    .map((entry) => join(folder, entry.name))
    .sort();
}

function settingsIn(text: string, file: string, syntax: Syntax): ConfigSetting[] {
  const lineAt = lineFinder(text);
  return syntax.parse(text).map((setting) => ({ ...setting, file, line: lineAt(setting.start) }));
}

const isSame = (a: string, b: string): boolean => a.toLowerCase() === b.toLowerCase();

/** Replaces every occurrence of the setting, so that none can override the user's choice. */
function assign(sources: readonly [Source, ...Source[]], syntax: Syntax, name: string, value: string): Adaptation[] {
  const because = `${setFlag} ${name}=${value}`;
  const rewrite = (source: Source, text: string): void => {
    source.text = text;
    source.settings = settingsIn(text, source.name, syntax);
  };
  const replaced = sources.flatMap((source) => {
    const { text, settings } = source;
    const edits = settings
      .filter((setting) => isSame(setting.name, name))
      .map((setting) => ({ ...setting, text: syntax.format(setting.name, value, setting) }));
    if (edits.length > 0) rewrite(source, applyEdits(text, edits));
    return edits.map(({ file, line, start, end, text: to }) => ({ file, line, from: text.slice(start, end), to }));
  });
  if (replaced.length > 0)
    return replaced.filter(({ from, to }) => from !== to).map((change) => ({ ...change, because, isAsked: true }));
  const [main] = sources;
  rewrite(main, withSetting(main.text, syntax, name, value));
  if (main.settings.some((setting) => isSame(setting.name, name))) {
    return [{ file: main.name, to: syntax.format(name, value), because, isAsked: true }];
  }
  throw badFile(`${because} cannot be added to \`${main.name}\`.`, 'Check the name, or write the setting in a file.');
}

export const withSetting = (text: string, syntax: Syntax, name: string, value: string): string =>
  syntax.add?.(text, name, value) ?? withLastLine(text, syntax.format(name, value));
