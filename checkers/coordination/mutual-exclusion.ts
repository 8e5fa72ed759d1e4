import { formatCount, formatDuration } from '../../harness/core/measure/format.ts';
import type { History, Json, Nanos, Operation } from '../../harness/core/model/types.ts';
import type { Anomaly, Checker, Verdict } from '../../harness/core/model/verdict.ts';
import { invalid, unknown, valid } from '../../harness/core/model/verdict.ts';
import { withLossCount } from '../lib/losses.ts';
import { numberIn } from './fields.ts';

export interface MutualExclusionOptions {
  /** The lease of a grant that reports no `ttlMs`, in milliseconds, or `Infinity`. Default: the lease that was requested. */
  readonly ttlMs?: number;
  /** Grants have a fencing `token`. If false, every successful `acquire` is a grant, unless it returns false. Default: true. */
  readonly tokens?: boolean;
}

const name = 'mutual-exclusion';
/** The limit per kind of anomaly. Further ones are only counted. */
const maxReported = 5;
/** The tolerated difference in clock rates, by which a lease may be shorter. Quartz clocks differ by about 1e-4. */
const drift = 1e-3;

/**
 * Checks a lock with leases and fencing tokens, as used by the `lock` workload. Reports:
 *
 * - `double-grant`: two clients held the lock at the same time.
 * - `token-regression`: a token was not greater than an earlier one.
 * - `stale-token-write`: the guarded resource accepted a write from a former holder.
 * - `lost-write`: the guarded resource lost an acknowledged write.
 *
 * A client counts as the holder only while that is certain: from receiving the grant until it releases the lock, or until
 * the request time plus the queueing time plus the lease duration. A client may be unaware that its lease has expired, as
 * long as the resource rejects its writes.
 */
export const mutualExclusion = (options: MutualExclusionOptions = {}): Checker => ({
  name,
  check: (history) => check(history, options),
});

interface Lease {
  readonly operation: Operation;
  readonly token: number | undefined;
  /** The latest time at which the lease can have started. */
  readonly from: Nanos;
  /** The earliest time at which it can have expired or been released. Undefined if its duration is unknown. */
  readonly until: Nanos | undefined;
  readonly released: boolean;
}

/** A write that the resource accepted. */
interface StoredWrite {
  readonly token: number;
  readonly value: Json;
}

function check(history: History, options: MutualExclusionOptions): Verdict {
  const keys = new Map<string, Operation[]>();
  for (const operation of history.operations) {
    const group = keys.get(operation.key ?? '');
    if (group) group.push(operation);
    else keys.set(operation.key ?? '', [operation]);
  }
  const anomalies: Anomaly[] = [];
  const countByName = new Map<string, number>();
  const report = (key: string, found: Iterable<Anomaly>): void => {
    for (const anomaly of found) {
      const count = (countByName.get(anomaly.name) ?? 0) + 1;
      countByName.set(anomaly.name, count);
      if (count <= maxReported) anomalies.push(key === '' ? anomaly : { ...anomaly, keys: [key] });
    }
  };
  const granted: Lease[] = [];
  let writes = 0;
  let unread = 0;
  for (const [key, operations] of keys) {
    const leases = leasesIn(operations, options);
    granted.push(...leases);
    report(key, [...doubleGrants(key, leases), ...regressions(key, leases)]);
    const written = operations.filter(({ action, completion }) => action === 'write' && completion.type === 'ok');
    writes += written.length;
    const read = operations.findLast(({ action, completion }) => action === 'read' && completion.type === 'ok');
    if (read === undefined) unread += written.length;
    else report(key, [...staleWrites(key, read, operations, leases), ...lostWrites(key, read, written)]);
  }
  const grants = granted.length;
  const counts = [...countByName].map(([kind, count]) => `, ${formatCount(count)} × ${kind}`).join('');
  const text = `${formatCount(grants)} grants, ${formatCount(writes)} guarded writes${counts}`;
  const details = { grants, writes, ...Object.fromEntries(countByName) };
  const loss = {
    anomaly: 'lost-write',
    lost: countByName.get('lost-write') ?? 0,
    of: writes,
    noun: 'acknowledged write',
  };
  if (anomalies.length > 0)
    return invalid(name, withLossCount(anomalies, loss), `${text}. ${anomalies[0]?.because}`, details);
  const lack = lackOf(history, granted, options);
  if (lack !== undefined) return unknown(name, lack, details);
  if (unread > 0) return unknown(name, `${text}; ${formatCount(unread)} writes were never read back`, details);
  return valid(name, `${text}, one holder at a time`, details);
}

/** Why no double grant could have shown. */
function lackOf(
  { operations }: History,
  leases: readonly Lease[],
  { tokens }: MutualExclusionOptions,
): string | undefined {
  if (leases.length === 0) {
    const isAcquired = operations.some(({ action, completion }) => action === 'acquire' && completion.type === 'ok');
    return isAcquired && tokens !== false ? 'no `acquire` returned a numeric `token`' : 'the lock was never granted';
  }
  if (leases.some(({ until }) => until === undefined)) return 'the lease is unknown: return `ttlMs` from `acquire`';
  if (leases.some(({ from, until = from }) => from < until)) return undefined;
  return 'every lease may have ended before its grant arrived: raise `ttlMs`, or return `waitedMs` from `acquire`';
}

function leasesIn(
  operations: readonly Operation[],
  { tokens = true, ...options }: MutualExclusionOptions,
): readonly Lease[] {
  const found: Lease[] = [];
  for (const operation of operations) {
    const { action, input, completion, process, calledAt, returnedAt } = operation;
    if (action !== 'acquire' || completion.type !== 'ok' || returnedAt === undefined) continue;
    const token = tokens ? numberIn(completion.output, 'token') : undefined;
    if (tokens ? token === undefined : completion.output === false) continue;
    const ttlMs = numberIn(completion.output, 'ttlMs') ?? options.ttlMs ?? input;
    // A lower bound: the lease cannot have started before the request.
    const waitedMs = numberIn(completion.output, 'waitedMs') ?? 0;
    const end = typeof ttlMs === 'number' ? calledAt + Math.floor((ttlMs + waitedMs) * 1e6 * (1 - drift)) : undefined;
    const release = operations.find(
      (other) => other.action === 'release' && other.process === process && other.calledAt >= returnedAt,
    );
    const released = release !== undefined && end !== undefined && release.calledAt < end;
    found.push({ operation, token, from: returnedAt, until: released ? release.calledAt : end, released });
  }
  return found.sort((a, b) => (tokens ? Number(a.token) - Number(b.token) : 0) || a.from - b.from);
}

/** Tokens order the grants, so it is enough that the later grant arrived before the earlier lease can have ended. */
function* doubleGrants(key: string, leases: readonly Lease[]): Iterable<Anomaly> {
  for (const [index, later] of leases.entries()) {
    for (const earlier of leases.slice(0, index)) {
      if (earlier.until === undefined || later.until === undefined || isReentry(earlier, later)) continue;
      const same = earlier.token === later.token;
      if (!same && later.from >= earlier.until) continue;
      // Equal or missing tokens give no order, so the two leases themselves must overlap.
      if (same && Math.max(earlier.from, later.from) >= Math.min(earlier.until, later.until)) continue;
      const end = Number.isFinite(earlier.until)
        ? `${earlier.released ? 'was not released' : 'was valid'} until ${formatDuration(earlier.until)}`
        : 'was never released';
      yield {
        name: 'double-grant',
        because: `Double grant: ${holderOf(later)} was granted ${lockOf(key)}${tokenOf(later)} at ${formatDuration(later.from)}, while ${holderOf(earlier)} held it${tokenOf(earlier)}. That lease ${end}.`,
        operations: [earlier.operation.index, later.operation.index],
        at: later.from,
      };
    }
  }
}

/** A lock may be granted again to the client that holds it. */
const isReentry = (earlier: Lease, later: Lease): boolean =>
  earlier.operation.process === later.operation.process && later.operation.calledAt < (earlier.until ?? earlier.from);

function* regressions(key: string, leases: readonly Lease[]): Iterable<Anomaly> {
  for (const [index, larger] of leases.entries()) {
    for (const smaller of leases.slice(0, index)) {
      if (smaller.token === undefined || larger.token === undefined) return;
      if (smaller.token === larger.token && isReentry(smaller, larger)) continue;
      if (smaller.token < larger.token && smaller.operation.calledAt <= larger.from) continue;
      if (
        smaller.token === larger.token &&
        smaller.operation.calledAt <= larger.from &&
        larger.operation.calledAt <= smaller.from
      )
        continue;
      yield {
        name: 'token-regression',
        because: `Token regression: ${lockOf(key)} was granted with token ${larger.token} (operation ${larger.operation.index}), and a later request got token ${smaller.token} (operation ${smaller.operation.index}). Tokens must increase.`,
        operations: [larger.operation.index, smaller.operation.index],
        at: smaller.from,
      };
    }
  }
}

function* staleWrites(
  key: string,
  read: Operation,
  operations: readonly Operation[],
  leases: readonly Lease[],
): Iterable<Anomaly> {
  let newest: StoredWrite | undefined;
  for (const write of storedWritesIn(read)) {
    if (newest !== undefined && write.token < newest.token) {
      const values = [write.value, newest.value];
      const texts = values.map((value) => JSON.stringify(value));
      const writes = operations.filter(
        ({ action, input }) => action === 'write' && texts.includes(JSON.stringify(input)),
      );
      const grants = leases.filter(({ token }) => token === write.token || token === newest?.token);
      yield {
        name: 'stale-token-write',
        because: `Stale token write: ${key === '' ? 'the resource' : key} accepted ${texts[0]} with token ${write.token} after ${texts[1]} with token ${newest.token}. The writer no longer held the lock.`,
        operations: [
          ...grants.map(({ operation }) => operation.index),
          ...writes.map(({ index }) => index),
          read.index,
        ],
        values,
        ...(writes.length === 0 ? {} : { at: Math.max(...writes.map(({ calledAt }) => calledAt)) }),
      };
    } else newest = write;
  }
}

function* lostWrites(key: string, read: Operation, written: readonly Operation[]): Iterable<Anomaly> {
  const stored = new Set(storedWritesIn(read).map(({ value }) => JSON.stringify(value)));
  for (const { index, input, node, returnedAt = Number.POSITIVE_INFINITY } of written) {
    if (returnedAt > read.calledAt || stored.has(JSON.stringify(input))) continue;
    yield {
      name: 'lost-write',
      because: `Lost write: ${node} acknowledged the write of ${JSON.stringify(input)}${key === '' ? '' : ` to ${key}`} (operation ${index}), but it is missing from the last read (operation ${read.index}).`,
      operations: [index, read.index],
      values: [input],
      at: returnedAt,
    };
  }
}

const storedWritesIn = ({ completion }: Operation): readonly StoredWrite[] =>
  completion.type === 'ok' && Array.isArray(completion.output)
    ? completion.output.map((entry: Json) => {
        const [token, value = null] = Array.isArray(entry) ? (entry as readonly Json[]) : [];
        return { token: Number(token), value };
      })
    : [];

const holderOf = ({ operation: { process, node } }: Lease): string => `client ${process} on ${node}`;
const tokenOf = ({ token }: Lease): string => (token === undefined ? '' : ` (token ${token})`);
const lockOf = (key: string): string => (key === '' ? 'the lock' : `lock ${key}`);
