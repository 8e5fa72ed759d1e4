/** Keeps a target that cannot be prepared in the suite, so that the reports name it and the other targets still run. */

import { HarnessError, messageWithHint } from '../../harness/core/util/errors.ts';
import { groupsOf } from '../../harness/core/util/groups.ts';
import type { Target } from '../../targets/catalogue/flaws.ts';
import type { SelectedPattern } from '../lookup.ts';

/** Marks the patterns of each target for which `prepare` throws. @throws HarnessError if no target is left */
export async function prepareEach(
  chosen: readonly SelectedPattern[],
  prepare: (target: Target, own: readonly SelectedPattern[]) => Promise<void>,
): Promise<readonly SelectedPattern[]> {
  const targets = groupsOf(chosen, ({ target }) => target.name);
  const reasons = new Map<string, Pick<SelectedPattern, 'unavailable' | 'error'>>();
  for (const own of targets) {
    const [{ target, unavailable }] = own;
    try {
      if (unavailable === undefined) await prepare(target, own);
    } catch (error) {
      if (error instanceof HarnessError && error.code === 'interrupted') throw error;
      reasons.set(target.name, { unavailable: messageWithHint(error), error });
    }
  }
  const marked = chosen.map((selected) => ({ ...selected, ...reasons.get(selected.target.name) }));
  if (reasons.size === 0 || marked.some(({ unavailable }) => unavailable === undefined)) return marked;
  throw [...chosen, ...marked].find(({ error }) => error !== undefined)?.error;
}
