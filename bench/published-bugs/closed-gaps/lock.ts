/** Lock bugs that only white-box checks found, or nothing did, and that clients now observe. */
import { type Bug, oneEdit } from '../bug.ts';

export const lock: readonly Bug[] = [
  oneEdit('cancel-drops-other-requests', 'a request that times out removes all requests of its holder from the queue', {
    file: 'lock.ts',
    from: 'waiter.node !== from || waiter.id !== id',
    to: 'waiter.node !== from && waiter.id !== id',
  }),
  oneEdit('grace-period-halved', 'a restarted lock service grants a lease while an earlier one may be valid', {
    file: 'lock.ts',
    from: 'time() + settings.maximumTtlMs * 1e6',
    to: 'time() + settings.maximumTtlMs * 0.5e6',
  }),
  oneEdit('lease-counted-from-reply', 'a holder whose grant arrives late writes after its lease has expired', {
    file: 'holder.ts',
    from: 'askedAt + (waitedMs + response.ttlMs) * 1e6',
    to: 'clock.monotonic() + response.ttlMs * 1e6',
  }),
  oneEdit('refusal-not-remembered', 'a copy of a refused request is granted, and blocks the lock until it expires', {
    file: 'lock.ts',
    from: "completed.add(from, id);\n          metrics.add('lock_deadlocks_total');",
    to: "metrics.add('lock_deadlocks_total');",
  }),
  oneEdit('cancel-keeps-lease', 'a request whose grant was lost blocks the lock until its lease expires', {
    file: 'lock.ts',
    from: "if (lease?.node === from && lease.id === id) end(key, 'released');",
    to: '',
  }),
  oneEdit('only-short-cycles-detected', 'three clients that wait for each other stall until a lease expires', {
    file: 'lock.ts',
    from: '!seen.has(wanted)',
    to: 'seen.size < 2 && !seen.has(wanted)',
  }),
  oneEdit('rejection-before-sync', 'a rejected write takes effect after the resource has lost power', {
    file: 'resource.ts',
    from: 'if (waiting === undefined) reject();\n        else waiting.push(reject);',
    to: 'reject();',
  }),
  oneEdit('release-keeps-lease', 'a holder still writes for a client that has released the lock', {
    file: 'holder.ts',
    from: 'const lease = leaseOf(name);\n    leases.delete(name);',
    to: 'const lease = leaseOf(name);',
  }),
];
