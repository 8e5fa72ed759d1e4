/** Reads what a container is given, for both servers. */
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { HarnessError } from '#harness/core/util/errors';
import type { ServerOptions } from './types.ts';

type Mounts = ServerOptions['mounts'];

/** `what` names the setting, and `why` completes "because". */
export const unsupported = (what: string, why: string): HarnessError =>
  new HarnessError({
    code: 'bad-usage',
    message: `${what} is not supported in the simulator, because ${why}.`,
    hint: 'Remove it, or run this test on containers with `-w docker`.',
  });

/** Like the images' entry points, this accepts a command without the server's name. */
export const startsServer = (names: readonly string[], [first = '-']: readonly string[]): boolean =>
  names.includes(posix.basename(first)) || first.startsWith('-') || first.endsWith('.conf');

/** The arguments after the program's name. */
export function argumentsAfter(names: readonly string[], command: readonly string[] = []): readonly string[] {
  const [first = '-'] = command;
  if (names.includes(posix.basename(first))) return command.slice(1);
  if (startsServer(names, command)) return command;
  throw unsupported(`The command \`${command.join(' ')}\``, `only ${names[0]} itself can run`);
}

/** The innermost mount wins. */
function hostPath(mounts: Mounts = {}, path: string): string | undefined {
  const [inside] = Object.keys(mounts)
    .filter((mount) => !posix.relative(mount, path).startsWith('..'))
    .sort((a, b) => b.length - a.length);
  return inside === undefined ? undefined : join(mounts[inside] as string, posix.relative(inside, path));
}

export function readMounted(mounts: Mounts, path: string): Buffer {
  const file = hostPath(mounts, path);
  if (file !== undefined && statSync(file, { throwIfNoEntry: false })?.isFile()) return readFileSync(file);
  throw new HarnessError({
    code: 'bad-usage',
    message: `The server needs the file ${path}, but ${file === undefined ? 'nothing is mounted there' : `${file} is not a file`}.`,
    hint: 'Mount the file into the container. The simulator cannot read files from an image.',
  });
}

/** The sorted names in a folder of the container, whether the folder or its single files are mounted. */
export function listMounted(mounts: Mounts = {}, folder: string): string[] {
  const whole = hostPath(mounts, folder);
  const single = Object.keys(mounts).filter((path) => posix.dirname(path) === folder);
  const names = [
    ...(whole !== undefined && existsSync(whole) ? readdirSync(whole) : []),
    ...single.map((path) => posix.basename(path)),
  ];
  return [...new Set(names)].sort();
}
