/** A node's copy of the user's files. It records every change, so that the report cannot miss one. */
import type { ConfigCopy, ConfigSetting, ServerMessage } from '../core/model/configuration.ts';
import type { Adaptation } from '../core/model/configuration-report.ts';
import type { NodeId } from '../core/model/types.ts';
import { defined } from '../core/util/defined.ts';
import { assert } from '../core/util/errors.ts';
import { includesOf, type RoleSources, type Source, withSetting } from './sources.ts';
import { applyEdits, type Edit, withLastLine } from './text.ts';

export interface NodeCopy extends ConfigCopy {
  readonly role: string;
  readonly node: NodeId;
  readonly files: RoleSources;
  readonly adaptations: readonly Adaptation[];
  /** The settings that are never adapted: see `FileRole.isMalformed`. */
  readonly malformed: readonly ConfigSetting[];
  /** Why the setting does not run as the user wrote it, or undefined if it does. */
  whyAdapted(setting: ConfigSetting): string | undefined;
}

/** @param root a folder to put before the paths in the container */
export function createCopy(role: string, node: NodeId, files: RoleSources, root = ''): NodeCopy {
  const { syntax, sources, settings } = files;
  const [main] = sources;
  const adaptations: Adaptation[] = [];
  const changes: { readonly setting: ConfigSetting; readonly edit?: Edit; readonly because: string }[] = [];
  const additions: ((text: string) => string)[] = [];

  const sourceOf = ({ file }: ConfigSetting): Source => {
    const source = sources.find(({ name }) => name === file);
    assert(source !== undefined, `${file} is not a file of the role ${role}`);
    return source;
  };
  const textOf = (setting: ConfigSetting): string => sourceOf(setting).text.slice(setting.start, setting.end);
  const all = (...names: readonly string[]) => settings.filter(({ name }) => names.includes(name));
  const last = (...names: readonly string[]) => settings.findLast(({ name }) => names.includes(name));
  const malformed = settings.filter((setting) => files.isMalformed?.(setting, { settings, last, textOf }));
  // A setting is replaced once, although a file that is included twice has each of its settings twice.
  const settled = new Set(malformed.map(idOf));
  const replace = (setting: ConfigSetting, text: string, because: string): void => {
    const { file, line, start, end } = setting;
    const from = textOf(setting);
    if (text === from || settled.has(idOf(setting))) return;
    settled.add(idOf(setting));
    changes.push({ setting, edit: { start, end, text }, because });
    adaptations.push({ file, line, from, ...defined({ to: text || undefined }), because });
  };
  const textFor = (source: Source): string => {
    const edits = changes.flatMap(({ setting, edit }) => (setting.file === source.name ? (edit ?? []) : []));
    const text = applyEdits(source.text, edits);
    return source === main ? additions.reduce((result, add) => add(result), text) : text;
  };

  for (const { setting, sources: included, text } of sources.flatMap((source) => includesOf(source, syntax))) {
    const names = included.map(({ name }) => name).join(', ');
    replace(
      setting,
      text.replace('/config/', `${root}/config/`),
      names === '' ? 'no file on this machine matches it' : `the container has a copy of ${names}`,
    );
  }

  return {
    role,
    node,
    files,
    adaptations,
    malformed,
    path: root + main.containerPath,
    settings,
    all,
    last,
    textOf,
    replace,
    remove: (setting, because) => replace(setting, '', because),
    append(text, because) {
      additions.push((before) => withLastLine(before, text));
      adaptations.push({ file: main.name, to: text, because });
    },
    set(name, value, because) {
      const existing = all(name);
      for (const setting of existing) {
        if (setting.value !== value) replace(setting, syntax.format(name, value, setting), because);
      }
      if (existing.length > 0) return;
      additions.push((before) => withSetting(before, syntax, name, value));
      adaptations.push({ file: main.name, to: syntax.format(name, value), because });
    },
    note(what, because, setting) {
      if (setting !== undefined) changes.push({ setting, because });
      const place = setting && { file: setting.file, line: setting.line, from: textOf(setting) };
      adaptations.push({ file: main.name, ...place, to: what, because });
    },
    mounts: () => sources.map((source) => ({ to: root + source.containerPath, content: textFor(source), mode: 0o644 })),
    whyAdapted: ({ file, start, end }) =>
      changes.find(({ setting }) => setting.file === file && setting.start < end && setting.end > start)?.because,
  };
}

const idOf = ({ file, start }: ConfigSetting): string => `${file}:${start}`;

/** The file that a server's message is about. */
export const sourceAt = ({ path, file }: ServerMessage, copy: NodeCopy): Source | undefined =>
  copy.files.sources.find((one) =>
    file === undefined ? one.containerPath === (path ?? copy.path) : one.name === file,
  );

/** The settings that start on the line that a server's message names. */
export function settingsAt(said: ServerMessage, copy: NodeCopy): ConfigSetting[] {
  const source = sourceAt(said, copy);
  return copy.settings.filter(({ file, line }) => file === source?.name && line === said.line);
}
