/** Under more load than it can carry a system still does at least half of what it could: it must not spend itself on what comes too late. */
import { seconds } from '../../../../harness/core/model/define.ts';
import { abstained, type Checker, invalid, valid } from '../../../../harness/core/model/verdict.ts';
import { settingsOf } from '../settings.ts';

export interface CapacityOptions {
  readonly backends: number;
  readonly atLeast?: number;
}

const name = 'capacity';
/** Before the first answers of an overload are due. */
const warmUp = seconds(0.5);

export const capacity = ({ backends, atLeast = 0.5 }: CapacityOptions): Checker => ({
  name,
  check(history) {
    // Each backend serves one request at a time, for so long.
    const perSecond = (backends * 1000) / settingsOf(history.header.variant).serviceMs;
    const overloads = history.faults
      .filter(({ nemesis, skipped }) => nemesis === 'overload' && skipped === undefined)
      .map(({ from, until = history.endedAt }) => ({ from: from + warmUp, to: until }))
      .filter(({ from, to }) => to - from >= seconds(1));
    if (overloads.length === 0) return abstained(name, 'not judged: there was no overload of a second');
    const served = overloads.map(({ from, to }) => {
      const done = history.operations.filter(
        ({ completion, returnedAt = 0 }) => completion.type === 'ok' && returnedAt >= from && returnedAt < to,
      );
      return { from, rate: (done.length / (to - from)) * 1e9 };
    });
    const worst = served.reduce((least, one) => (one.rate < least.rate ? one : least));
    const text = `${Math.round(worst.rate)} calls a second were served under overload, of ${perSecond} that are possible`;
    if (worst.rate >= atLeast * perSecond) return valid(name, text);
    return invalid(
      name,
      [{ name: 'goodput-collapse', because: `Only ${text}.`, operations: [], at: worst.from }],
      text,
    );
  },
});
