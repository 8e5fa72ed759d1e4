/**
 * Opens a container's folders one name at a time. A link would lead to the agent's own files, and a mount may be a folder of the
 * user's, so neither is entered, even if the application swaps a folder in the meantime.
 */
import { closeSync, constants, openSync, readFileSync } from 'node:fs';

/** A path that stays on the open file or folder, whatever happens to its name. */
export const pathOf = (descriptor: number, name?: string): string =>
  name === undefined ? `/proc/self/fd/${descriptor}` : `/proc/self/fd/${descriptor}/${plain(name)}`;

export function using<Result>(descriptor: number, action: (descriptor: number) => Result): Result {
  try {
    return action(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/** Follows no link, but enters mounts. */
export function inFolder<Result>(parent: number, names: readonly string[], action: (folder: number) => Result): Result {
  const [name, ...rest] = names;
  if (name === undefined) return action(parent);
  const folder = openSync(pathOf(parent, name), constants.O_DIRECTORY | constants.O_NOFOLLOW);
  return using(folder, () => inFolder(folder, rest, action));
}

/** Follows no link, and enters no mount. */
export const inOwnFolder: typeof inFolder = (root, names, action) =>
  inFolder(root, names, (folder) => {
    if (!isSameMount(root, folder)) throw Object.assign(new Error('it is another mount'), { code: 'EXDEV' });
    return action(folder);
  });

/** A bind mount may have the same device number as a volume. */
export function isSameMount(...descriptors: readonly [number, number]): boolean {
  const [a, b] = descriptors.map((one) => /^mnt_id:.*/m.exec(readFileSync(`/proc/self/fdinfo/${one}`, 'utf8'))?.[0]);
  return a !== undefined && a === b;
}

export const namesIn = (path: string): readonly string[] => path.split('/').filter(Boolean);

/** Gives undefined if the action fails with one of these codes. */
export function unless<Result>(codes: readonly string[], action: () => Result): Result | undefined {
  try {
    return action();
  } catch (error) {
    if (codes.includes(Object(error).code)) return undefined;
    throw error;
  }
}

function plain(name: string): string {
  if (/^\.{0,2}$|\//.test(name)) throw Object.assign(new Error('it is not the name of a file'), { code: 'EINVAL' });
  return name;
}
