/** Finds the results folders that are outside the runs folder, such as those of `--results` and downloaded CI artifacts. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';

const maxDepth = 3;
/** The list of runs is polled, and the working folder may be a huge repository. */
const maxVisited = 2_000;

/** Searches below `top`, nearest first. It skips hidden folders, `node_modules` and symbolic links. */
export function findResultsFolders(top: string): string[] {
  const found: string[] = [];
  const queue = [{ folder: top, depth: 0 }];
  for (const { folder, depth } of queue) {
    const entries = entriesOf(folder);
    const isRun = entries.some(({ name }) => name === 'result.json' || name === 'live.json');
    if (depth > 0 && isRun) found.push(folder);
    if (depth === maxDepth) continue;
    for (const entry of entries) {
      const isSearched = entry.isDirectory() && !entry.name.startsWith('.') && entry.name !== 'node_modules';
      if (isSearched && queue.length < maxVisited) queue.push({ folder: join(folder, entry.name), depth: depth + 1 });
    }
  }
  return found;
}

function entriesOf(folder: string) {
  try {
    return readdirSync(folder, { withFileTypes: true });
  } catch {
    // The folder is unreadable, or was just removed.
    return [];
  }
}
