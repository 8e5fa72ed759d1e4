/** What a mechanism's files are called on a real disk. Any name is allowed, a path out of the folder is not. */

/** Names of ours and of the file system begin otherwise. */
const prefix = 'f-';

export const storedName = (file: string): string => `${prefix}${encodeURIComponent(file)}`;

/** As the node calls it; undefined where it is no file of a mechanism's. */
export function nodesName(stored: string): string | undefined {
  try {
    return stored.startsWith(prefix) ? decodeURIComponent(stored.slice(prefix.length)) : undefined;
  } catch {
    // A real system may have a file that only begins alike.
    return undefined;
  }
}
