import { formatCount, formatDuration } from '../../harness/core/measure/format.ts';
import type { History, Json, Nanos, Operation } from '../../harness/core/model/types.ts';
import type { Anomaly, Checker, Verdict } from '../../harness/core/model/verdict.ts';
import { invalid, unknown, valid } from '../../harness/core/model/verdict.ts';
import { numberIn } from './fields.ts';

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
export const mutualExclusion = (): Checker => ({ name, check });

interface Lease {
  readonly operation: Operation;
  readonly token: number;
  /** The latest time at which the lease can have started. */
  readonly from: Nanos;
  /** The earliest time at which it can have expired or been released. */
  readonly until: Nanos;
  readonly released: boolean;
}

/** A write that the resource accepted. */
interface StoredWrite {
  readonly token: number;
  readonly value: Json;
}

function check(history: History): Verdict {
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
  let grants = 0;
  let writes = 0;
  let unread = 0;
  for (const [key, operations] of keys) {
    const leases = leasesIn(operations);
    grants += leases.length;
    report(key, [...doubleGrants(key, leases), ...regressions(key, leases)]);
    const written = operations.filter(({ action, completion }) => action === 'write' && completion.type === 'ok');
    writes += written.length;
    const read = operations.findLast(({ action, completion }) => action === 'read' && completion.type === 'ok');
    if (read === undefined) unread += written.length;
    else report(key, [...staleWrites(key, read, operations, leases), ...lostWrites(key, read, written)]);
  }
  const counts = [...countByName].map(([kind, count]) => `, ${formatCount(count)} × ${kind}`).join('');
  const text = `${formatCount(grants)} grants, ${formatCount(writes)} guarded writes${counts}`;
  const details = { grants, writes, ...Object.fromEntries(countByName) };
  if (anomalies.length > 0) return invalid(name, anomalies, `${text}. ${anomalies[0]?.because}`, details);
  if (grants === 0) return unknown(name, 'the lock was never granted', details);
  if (unread > 0) return unknown(name, `${text}; ${formatCount(unread)} writes were never read back`, details);
  return valid(name, `${text}, one holder at a time`, details);
}

function leasesIn(operations: readonly Operation[]): readonly Lease[] {
  const found: Lease[] = [];
  for (const operation of operations) {
    const { action, completion, process, calledAt, returnedAt } = operation;
    if (action !== 'acquire' || completion.type !== 'ok' || returnedAt === undefined) continue;
    const token = numberIn(completion.output, 'token');
    if (token === undefined) continue;
    const ttlMs = numberIn(completion.output, 'ttlMs') ?? 0;
    const waitedMs = numberIn(completion.output, 'waitedMs') ?? 0;
    const end = calledAt + Math.floor((ttlMs + waitedMs) * 1e6 * (1 - drift));
    const release = operations.find(
      (other) => other.action === 'release' && other.process === process && other.calledAt >= returnedAt,
    );
    const released = release !== undefined && release.calledAt < end;
    found.push({ operation, token, from: returnedAt, until: released ? release.calledAt : end, released });
  }
  return found.sort((a, b) => a.token - b.token || a.from - b.from);
}

/** Tokens order the grants, so it is enough that the later grant arrived before the earlier lease can have ended. */
function* doubleGrants(key: string, leases: readonly Lease[]): Iterable<Anomaly> {
  for (const [index, later] of leases.entries()) {
    for (const earlier of leases.slice(0, index)) {
      const same = earlier.token === later.token;
      if (!same && later.from >= earlier.until) continue;
      // Equal tokens give no order, so the two leases themselves must overlap.
      if (same && Math.max(earlier.from, later.from) >= Math.min(earlier.until, later.until)) continue;
      yield {
        name: 'double-grant',
        because: `Double grant: ${holderOf(later)} was granted ${lockOf(key)} (token ${later.token}) at ${formatDuration(later.from)}, while ${holderOf(earlier)} held it (token ${earlier.token}). That lease ${earlier.released ? 'was not released' : 'was valid'} until ${formatDuration(earlier.until)}.`,
        operations: [earlier.operation.index, later.operation.index],
        at: later.from,
      };
    }
  }
}

function* regressions(key: string, leases: readonly Lease[]): Iterable<Anomaly> {
  for (const [index, larger] of leases.entries()) {
    for (const smaller of leases.slice(0, index)) {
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
const lockOf = (key: string): string => (key === '' ? 'the lock' : `lock ${key}`);
