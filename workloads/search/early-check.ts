/**
 * Looks for a violation between two episodes, so that a long run can stop there. Checking the whole history each time would take
 * quadratic time. So the rules mostly see only its end, and what they find there is confirmed on the whole.
 */

import { countWhile } from '#harness/core/util/sorted';
import type { StepControls } from '../../harness/core/model/steps.ts';
import type { History, Nanos } from '../../harness/core/model/types.ts';
import type { Checker } from '../../harness/core/model/verdict.ts';
import { selfCheckVerdicts } from '../../harness/core/self-checks/verdicts.ts';
import { isKnown, newAnomaliesIn } from '../../harness/core/test/known.ts';

/** The whole history is checked whenever it has grown by this factor. */
const growth = 2;
/** It is also checked after each of this many first episodes, while that costs little. */
const firstEpisodes = 5;
/** With more operations, that would block the controller for seconds. */
const largestWhole = 200_000;

/** Returns a function that says whether a rule has a violation that is not a known failure. Call it while no operation is open. */
export function createEarlyCheck({ rules, soFar, now, sleep }: StepControls): () => Promise<boolean> {
  /** The rules that have failed on an end alone, and so need the whole history. */
  const needWhole = new Set<Checker>();
  const firstUses = new Map<string, Nanos>();
  const checkedAt: Nanos[] = [0, 0];
  let checks = 0;
  let seen = 0;
  let checkedWhole = 0;

  return async () => {
    const whole = soFar();
    const ownReports = selfCheckVerdicts(whole).flatMap(({ anomalies }) => anomalies);
    if (ownReports.some((anomaly) => !isKnown(anomaly, whole.header.changed?.known))) return true;
    for (const { key, calledAt } of whole.operations.slice(seen)) {
      if (key !== undefined && !firstUses.has(key)) firstUses.set(key, calledAt);
    }
    seen = whole.operations.length;
    const isEarly = checks <= firstEpisodes;
    checks++;
    const isWholeDue = (isEarly || seen >= growth * checkedWhole) && seen <= largestWhole;
    if (isWholeDue) checkedWhole = seen;
    // The episode before the last is included, because the last one reads what that has written.
    const [from = 0, lastFrom = 0] = checkedAt.slice(-2);
    checkedAt.push(now());
    const end = endOfHistory(whole, from, firstUses);
    const failsAtEnd = (rule: Checker): boolean =>
      newAnomaliesIn(end, rule).some(({ at }) => at === undefined || at >= lastFrom);

    for (const rule of rules) {
      const isSuspect = !isWholeDue && !needWhole.has(rule) && failsAtEnd(rule);
      if ((isWholeDue || isSuspect) && newAnomaliesIn(soFar(), rule).length > 0) return true;
      if (isSuspect) needWhole.add(rule);
      await sleep(0);
    }
    return false;
  };
}

/** The history since then, without the keys that were in use before. */
function endOfHistory(history: History, from: Nanos, firstUses: ReadonlyMap<string, Nanos>): History {
  const since = <Item>(items: readonly Item[], timeOf: (item: Item) => Nanos): Item[] =>
    items.slice(countWhile(items, (item) => timeOf(item) < from));
  return {
    ...history,
    operations: since(history.operations, ({ calledAt }) => calledAt)
      .filter(({ key }) => key === undefined || (firstUses.get(key) as Nanos) >= from)
      .map((operation, index) => ({ ...operation, index })),
    faults: history.faults.filter((fault) => fault.from >= from),
    observations: since(history.observations, ({ at }) => at),
    events: since(history.events, ({ at }) => at),
  };
}
