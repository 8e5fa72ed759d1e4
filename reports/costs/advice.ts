/** The advice of a table of costs, as every reporter shows it. */

import { describeAdvice } from '../../harness/core/costs/advice.ts';
import { labelOfCause } from '../../harness/core/costs/labels.ts';
import type { Costs } from '../../harness/core/costs/model.ts';
import { groupsOf } from '../../harness/core/util/groups.ts';
import { visible } from '../text.ts';

export interface AdviceItem {
  /** Such as `Lost writes: primary dies; primary is cut off`. */
  readonly heading: string;
  /** One for each setting. */
  readonly paragraphs: readonly string[];
}

const subjects = { loss: 'Lost writes', outage: 'Outage' };

/** Faults with the same advice share an item. Losses come first. */
export function adviceItems({ rows, leaderName }: Costs): AdviceItem[] {
  return (['loss', 'outage'] as const).flatMap((on) => {
    const advised = rows.flatMap(({ cause, advice = [] }) => {
      const paragraphs = advice
        .filter((one) => one.on === on)
        .map(describeAdvice)
        .map(visible);
      return paragraphs.length === 0 ? [] : { label: labelOfCause(cause, leaderName), paragraphs };
    });
    return groupsOf(advised, ({ paragraphs }) => paragraphs.join('\n')).map((same) => ({
      heading: visible(`${subjects[on]}: ${same.map(({ label }) => label).join('; ')}`),
      paragraphs: same[0].paragraphs,
    }));
  });
}
