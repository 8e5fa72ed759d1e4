/** Encodes a node's file names for a real disk, so that any name is valid and none can escape the data folder. */

/** Separates a node's files from those of the harness and the file system. */
const prefix = 'f-';

export const storedName = (file: string): string => `${prefix}${encodeURIComponent(file)}`;

/** The inverse of `storedName`. Returns undefined for any other file. */
export function originalName(stored: string): string | undefined {
  try {
    return stored.startsWith(prefix) ? decodeURIComponent(stored.slice(prefix.length)) : undefined;
  } catch {
    // A real system may have a file with the same prefix.
    return undefined;
  }
}
