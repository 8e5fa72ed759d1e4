/** A measurement makes a good promise only if the service's own limit ended it, and not the size of the test. */
import type { History } from '../../../../harness/core/model/types.ts';
import type { Checker } from '../../../../harness/core/model/verdict.ts';

export const proposingIf = (showsLimit: (history: History) => boolean, rule: Checker): Checker => ({
  ...rule,
  check(history) {
    const verdict = rule.check(history);
    const { unpromised, ...rest } = verdict;
    return unpromised === undefined || showsLimit(history) ? verdict : rest;
  },
});
