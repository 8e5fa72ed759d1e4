/** No stampede: however many clients want what has expired, few queries for it are at the store at a time. */
import { longestStall } from '../../../../checkers/lib/stalls.ts';
import { milliseconds } from '../../../../harness/core/model/define.ts';
import type { History, Nanos } from '../../../../harness/core/model/types.ts';
import { abstained, type Checker, invalid, unknown, valid } from '../../../../harness/core/model/verdict.ts';
import { loadsOf } from '../traces.ts';

export interface StampedeOptions {
  /** Queries for one key at a time. */
  readonly atMost?: number;
  /** For all keys together; where absent any number will do. */
  readonly inAll?: number;
  /** A cache may need time to fill. */
  readonly fromMs?: number;
}

const name = 'stampede';

export const stampede = (options: StampedeOptions = {}): Checker => ({
  name,
  check(history) {
    const { atMost = 4, inAll = Number.POSITIVE_INFINITY, fromMs = 0 } = options;
    // The last reads ask for everything at once.
    const until = history.header.load?.duration ?? history.endedAt;
    const loads = loadsOf(history).filter(({ at }) => at >= milliseconds(fromMs) && at <= until);
    const herds = loads.filter(({ at, same, all }) => (same > atMost || all > inAll) && !wereHeldBack(history, at));
    const most = loads.reduce((highest, { same }) => Math.max(highest, same), 0);
    const text = `${loads.length} queries at the store, at most ${most} for one key at a time; ${atMost} are allowed`;
    if (loads.length === 0) return unknown(name, text);
    if (herds.length === 0) return valid(name, text);
    const anomalies = herds.slice(0, 20).map(({ at, key, same, all }) => ({
      name: 'cache-stampede',
      because:
        same > atMost
          ? `${same} queries for ${key} were at the store at the same time.`
          : `${all} queries for different keys were at the store at the same time; ${inAll} are allowed.`,
      operations: [],
      at,
    }));
    return invalid(name, anomalies, `${text}. ${anomalies[0]?.because}`);
  },
});

/** Behind these, the queries of one lease after the other arrive together, or each twice: no cache can help that. */
const holdingBack = ['pause', 'clog', 'swizzle', 'duplicate'];

const wereHeldBack = ({ faults, endedAt }: History, at: Nanos): boolean =>
  faults.some(
    ({ nemesis, skipped, from, until = endedAt }) =>
      holdingBack.includes(nemesis) && skipped === undefined && at >= from && at <= until + milliseconds(300),
  );

/** A node that stands still makes a query slower than the 0.1 s for which `get_with_lock` waits. */
export const whereQueriesAreQuick = (checker: Checker): Checker => ({
  name: checker.name,
  check: (history) =>
    longestStall(history) > milliseconds(60)
      ? abstained(checker.name, 'not judged: a node stood still, so not all queries were quick')
      : checker.check(history),
});
