/** Selects the checkers of a register workload from the consistency level that the target promises. */
import { agreement } from '../../checkers/consistency/agreement.ts';
import { causal } from '../../checkers/consistency/causal.ts';
import { linearizable } from '../../checkers/consistency/linearizable.ts';
import { sessions } from '../../checkers/consistency/sessions.ts';
import { staleness } from '../../checkers/consistency/staleness.ts';
import { weakConsistency } from '../../checkers/consistency/weak-consistency.ts';
import type { JsonObject } from '../../harness/core/model/types.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { numberOption, refuse, stringOption } from './options.ts';

export interface ConsistencyOptions {
  /**
   * The levels to check, separated by commas: `linearizable`, `sequential`, `regular`, `safe`, `causal`, `session` or
   * `eventual`. Default: `linearizable`, or none if `staleWithinMs` is set.
   */
  readonly consistency?: string;
  /** Checks bounded staleness: a read may return a value that was current this long before, in ms. Default: not checked. */
  readonly staleWithinMs?: number;
}

const model = 'cas-register';

/** Strongest first. */
const levels: Readonly<Record<string, () => Checker>> = {
  linearizable: () => linearizable({ model }),
  sequential: () => weakConsistency({ level: 'sequential', model }),
  regular: () => weakConsistency({ level: 'regular', model }),
  safe: () => weakConsistency({ level: 'safe', model }),
  /** Across all keys. */
  causal: () => causal(),
  /** The four session guarantees. */
  session: () => sessions(),
  /** All replicas agree once the faults are healed and writes have stopped. */
  eventual: () => agreement(),
};

export function consistencyCheckers(options: JsonObject): readonly Checker[] {
  const staleWithinMs = numberOption(options, 'staleWithinMs', 0);
  const stale = staleWithinMs > 0 ? [staleness({ withinMs: staleWithinMs })] : [];
  const list = stringOption(options, 'consistency', stale.length > 0 ? '' : 'linearizable');
  const named = list === '' ? [] : list.split(',').map((name) => name.trim());
  return [
    ...stale,
    ...named.map((name) => {
      const make = Object.hasOwn(levels, name) ? levels[name] : undefined;
      return make?.() ?? refuse('consistency', name, `Use one of: ${Object.keys(levels).join(', ')}.`);
    }),
  ];
}

/** Compare-and-set is defined only for the two strongest levels. The others are properties of reads and writes. */
export const hasCas = ({ staleWithinMs, consistency = 'linearizable' }: JsonObject): boolean =>
  staleWithinMs === undefined && (consistency === 'linearizable' || consistency === 'sequential');
