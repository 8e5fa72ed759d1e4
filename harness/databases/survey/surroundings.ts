/** The words and files with which a container was set up. They hold its logins, its certificates and some of its settings. */
import { posix } from 'node:path';
import { uniqBy } from 'es-toolkit';
import type { Examination, TextFile } from '../../core/model/stack/examination.ts';
import type { NodeId } from '../../core/model/types.ts';
import type { OpenStack } from './stack.ts';

export interface Surroundings {
  readonly node: NodeId;
  /** An entry point may add variables for the server that it starts. */
  readonly environment: Readonly<Record<string, string>>;
  /** Its command lines, also that of its health check. */
  readonly commands: readonly string[];
  files(): Promise<readonly TextFile[]>;
}

const maxNamedPaths = 40;
/** An absolute path, or a name with an extension. */
const pathLike = /(?<![\w/.-])(?:(?:\/[\w.@+-]+)+|(?:[\w.-]+\/)*[\w-]+\.[a-z]{3,10})(?![\w/])/g;
const neverSettings = /^\/(proc|sys|dev)\/|\/s?bin(\/|$)|\.(jar|so|log|pid|sock)$/;
const hasCertificate = ({ text }: TextFile): boolean => text.includes('-----BEGIN CERTIFICATE-----');

export function surroundingsOf(stack: OpenStack, node: NodeId, examination: Examination): Surroundings {
  const { entrypoint = [], command = [], healthCheck } = stack.containers[node] ?? {};
  const { processes } = examination;
  const environment = Object.assign({}, examination.environment, ...processes.map((one) => one.environment));
  const lists = [
    [...entrypoint, ...command],
    [healthCheck?.command ?? []].flat(),
    ...processes.map(({ words }) => words),
  ];
  const commands = [...new Set(lists.map((words) => words.join(' ')))];
  let files: Promise<readonly TextFile[]> | undefined;
  return {
    node,
    environment,
    commands,
    files() {
      files ??= filesOf(stack, node, examination, [...commands, ...Object.values<string>(environment)]);
      return files;
    },
  };
}

/** What its words name comes first, then what is mounted, then what those files name, and last what lies beside a certificate. */
async function filesOf(
  { examiner, containers }: OpenStack,
  node: NodeId,
  { mountPoints, processes }: Examination,
  words: readonly string[],
): Promise<TextFile[]> {
  const folders = [...new Set(processes.map(({ workingFolder }) => workingFolder))];
  const seen = new Set<string>();
  async function read(paths: readonly string[]): Promise<TextFile[]> {
    const unread = [...new Set(paths)].filter((path) => !seen.has(path)).slice(0, maxNamedPaths);
    for (const path of unread) seen.add(path);
    return (await Promise.all(unread.map((path) => examiner.readFiles(node, path)))).flat();
  }
  const namedIn = (texts: readonly string[]): string[] =>
    texts
      .flatMap((text) => text.match(pathLike) ?? [])
      // Without an extension it is mostly a folder of programs or data.
      .filter((path) => (posix.extname(path) !== '' || /secret|pass/i.test(path)) && !neverSettings.test(path))
      .flatMap((path) => (posix.isAbsolute(path) ? path : folders.map((folder) => posix.resolve(folder, path))));
  const named = await read(namedIn(words));
  const mounted = await read([...(containers[node]?.mounts ?? []).map(({ to }) => to), ...mountPoints]);
  const further = await read(namedIn(named.map(({ text }) => text.replace(/^\s*#.*$/gm, ''))));
  const all = [...named, ...mounted, ...further];
  const ofAuthorities = /^\/(etc\/(ssl|pki)|usr)\//;
  const beside = all.filter(hasCertificate).filter(({ path }) => !ofAuthorities.test(path));
  return uniqBy([...all, ...(await read(beside.map(({ path }) => posix.dirname(path))))], ({ path }) => path);
}
