/** Checks that `callOther` works during a fault of the dependency as it did before. Anomaly: `spread-failure`. */

import { formatDuration } from '#harness/core/measure/format';
import { succeeded } from '#harness/core/measure/outcomes';
import { stubExchangesOf } from '#harness/core/measure/stub-traffic';
import type { Nanos, Operation } from '#harness/core/model/types';
import { abstained, type Checker, invalid, unknown, valid } from '#harness/core/model/verdict';
import { type Dependency, nameOf, requestsDuring, requestsTo } from '../dependency/dependency.ts';
import { explainedByStall } from '../time/busy-host.ts';
import { slackOf, wasAnswered } from './calls.ts';

const name = 'isolation';

export const sparesOthers = (dependency: Dependency): Checker => ({
  name,
  check(history) {
    const { operations, faults, endedAt } = history;
    const own = requestsTo(history, dependency);
    const ownIds = new Set(own.map(({ id }) => id));
    const elsewhere = stubExchangesOf(history).filter(({ id }) => !ownIds.has(id));
    const all = operations.filter(({ action }) => action === 'callOther');
    const before = all.filter((one) => one.calledAt < (faults[0]?.from ?? endedAt) && succeeded(one));
    const during = all.filter(({ calledAt }) =>
      faults.some(({ from, until = endedAt }) => from <= calledAt && calledAt < until),
    );
    if (before.length < 2 || during.length === 0) return abstained(name, 'there is no `callOther` to compare');
    if (before.some((one) => requestsDuring(own, one).length > 0))
      return unknown(name, `\`callOther\` uses ${nameOf(dependency)} too: choose an endpoint that does not`);

    const took = ({ calledAt, returnedAt = endedAt }: Operation): Nanos => returnedAt - calledAt;
    const reachesStub = (one: Operation): boolean => requestsDuring(elsewhere, one).length > 0;
    // A fallback may answer 200, so a stub is the better evidence.
    const works = before.every(reachesStub) ? reachesStub : succeeded;
    const usual = Math.min(...before.map(took));
    const problems = during.flatMap((one) => {
      const { index, calledAt: at, returnedAt = endedAt } = one;
      const slack = slackOf(history, at, returnedAt);
      const outlastedRequest = own.some(({ endedAt: end = endedAt }) => end > at && end < returnedAt);
      if (took(one) > 2 * usual + 4 * slack && (outlastedRequest || !works(one)))
        return { index, at, text: `took ${formatDuration(took(one))} instead of ${formatDuration(usual)}` };
      return !works(one) && wasAnswered(one) ? { index, at, text: 'was rejected' } : [];
    });
    const [first, second] = problems;
    if (first === undefined && during.every(works)) return valid(name, `${during.length} other calls were unaffected`);
    if (first === undefined || second === undefined)
      return explainedByStall(name, `\`callOther\` ${first?.text ?? 'got no answer'}, which a busy host could explain`);
    const extent = `${problems.length} of ${during.length} such calls were affected`;
    const because = `Spread failure: \`callOther\` ${first.text} while only ${nameOf(dependency)} had a fault. ${extent}.`;
    const anomaly = { name: 'spread-failure', because, at: first.at, operations: problems.map(({ index }) => index) };
    return invalid(name, [anomaly], because);
  },
});
