/** Says in one line what a module has thrown, and where. */
import { dirname, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { inspect } from 'node:util';

const ownFolder = dirname(fileURLToPath(import.meta.url));

export function describe(thrown: unknown): string {
  if (!(thrown instanceof Error)) return firstLineOf(inspect(thrown, { breakLength: Number.POSITIVE_INFINITY }));
  // The simulator's stack traces have relative paths.
  const frames = String(thrown.stack).matchAll(/^\s+at (?:.*? \(|async )?(.*:\d+):\d+\)?$/gm);
  const place = [...frames].map((frame) => String(frame[1])).find(isOfUser);
  const line = firstLineOf(String(thrown));
  return place === undefined ? line : `${line} (${place})`;
}

const isOfUser = (place: string): boolean => !place.includes('node_modules/') && !resolve(place).startsWith(ownFolder);

/** With the ellipsis, a secret that is cut off is still masked. */
const firstLineOf = (text: string): string => text.replace(/\n.*/s, '…');
