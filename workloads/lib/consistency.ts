/**
 * What is asked of a workload of registers: as much as the target promises, and no more. A replica that lags is no failure where
 * nobody promised that it would not.
 *
 * Options: `consistency`, of several, with commas: all; `staleWithinMs`: a read may return what was current so long before it.
 */
import { agreement } from '../../checkers/consistency/agreement.ts';
import { causal } from '../../checkers/consistency/causal.ts';
import { linearizable } from '../../checkers/consistency/linearizable.ts';
import { sessions } from '../../checkers/consistency/sessions.ts';
import { staleness } from '../../checkers/consistency/staleness.ts';
import { weaker } from '../../checkers/consistency/weak-consistency.ts';
import type { JsonObject } from '../../harness/core/model/types.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { numberOption, refuse, stringOption } from './options.ts';

const model = 'cas-register';

/** From the strongest. */
const levels: Readonly<Record<string, () => Checker>> = {
  linearizable: () => linearizable({ model }),
  sequential: () => weaker({ level: 'sequential', model }),
  regular: () => weaker({ level: 'regular', model }),
  safe: () => weaker({ level: 'safe', model }),
  /** Of all keys together. */
  causal: () => causal(),
  /** The four session guarantees. */
  session: () => sessions(),
  /** When all is healed and quiet, every replica says the same. */
  eventual: () => agreement(),
};

export function promisedBy(options: JsonObject): readonly Checker[] {
  const staleWithinMs = numberOption(options, 'staleWithinMs', 0);
  const stale = staleWithinMs > 0 ? [staleness({ withinMs: staleWithinMs })] : [];
  const asked = stringOption(options, 'consistency', stale.length > 0 ? '' : 'linearizable');
  const named = asked === '' ? [] : asked.split(',').map((name) => name.trim());
  return [
    ...stale,
    ...named.map((name) => {
      const make = Object.hasOwn(levels, name) ? levels[name] : undefined;
      return make?.() ?? refuse('consistency', name, `There are ${Object.keys(levels).join(', ')}.`);
    }),
  ];
}

/** Compare-and-set has a meaning under the first two only: the others are properties of reads and writes. */
export const hasCas = ({ staleWithinMs, consistency = 'linearizable' }: JsonObject): boolean =>
  staleWithinMs === undefined && (consistency === 'linearizable' || consistency === 'sequential');
