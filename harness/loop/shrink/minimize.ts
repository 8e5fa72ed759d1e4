/** Delta debugging of a list (Zeller & Hildebrandt 2002). */

/**
 * Removes ever smaller chunks from `items` as long as `fails` still holds. `fails` must hold for `items`. No single item can
 * be removed from the result, unless `fails` started to reject everything.
 */
export async function minimize<T>(
  items: readonly T[],
  fails: (rest: readonly T[]) => Promise<boolean>,
): Promise<readonly T[]> {
  let kept = items;
  if (kept.length > 0 && (await fails([]))) return [];
  for (let size = Math.ceil(kept.length / 2); size >= 1 && kept.length > 1;) {
    const before = kept.length;
    for (let from = 0; from < kept.length;) {
      const rest = kept.toSpliced(from, size);
      if (rest.length > 0 && (await fails(rest))) kept = rest;
      else from += size;
    }
    if (size === 1 && kept.length === before) break;
    size = Math.min(size === 1 ? 1 : Math.ceil(size / 2), Math.ceil(kept.length / 2));
  }
  return kept;
}
