/** Keeps a target that cannot be prepared in the suite, so that the reports name it and the other targets still run. */

import type { Target } from '../../harness/core/model/target.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { HarnessError, messageWithHint } from '../../harness/core/util/errors.ts';
import { groupsOf } from '../../harness/core/util/groups.ts';
import type { SelectedPattern } from '../lookup.ts';

/** Marks the patterns of each target for which `prepare` throws. @throws HarnessError if that is the only target */
export async function prepareEach(
  chosen: readonly SelectedPattern[],
  prepare: (target: Target, own: readonly SelectedPattern[]) => Promise<void>,
): Promise<readonly SelectedPattern[]> {
  const targets = groupsOf(chosen, ({ target }) => target.name);
  const reasons = new Map<string, string>();
  for (const own of targets) {
    const [{ target, unavailable }] = own;
    try {
      if (unavailable === undefined) await prepare(target, own);
    } catch (error) {
      if (targets.length === 1 || (error instanceof HarnessError && error.code === 'interrupted')) throw error;
      reasons.set(target.name, messageWithHint(error));
    }
  }
  return chosen.map((selected) => ({ ...selected, ...defined({ unavailable: reasons.get(selected.target.name) }) }));
}
