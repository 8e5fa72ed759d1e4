/** The specification's recommended resolutions and claims for proxies. */

import { formatDuration, percent } from '#harness/core/measure/format';
import { percentile } from '#harness/core/measure/latency';
import { recoveredAt } from '#harness/core/measure/series';
import type { History, JsonObject, Nanos, NodeId } from '#harness/core/model/types';
import type { Claim, Resolution } from '#targets/catalogue/flaws';
import { field, numberField } from '../../parts/fields.ts';
import { changeSettings } from '../../parts/recovery.ts';

const change = (quote: string, about: string, settings: JsonObject): Resolution => ({
  quote,
  about,
  act: changeSettings(settings, 'proxy'),
});

export const longerIntervals: Resolution = {
  ...change('Check backends less often', 'backends are checked once a second', { checkEveryMs: 1000 }),
  /** The time from which requests succeed and no backend changes state twice within a second. */
  recoveredAt(history, since) {
    const served = recoveredAt(history, since);
    const changes = changesOf(history);
    const isQuick = ({ at, backend }: Change, place: number): boolean =>
      changes.slice(0, place).some((before) => before.backend === backend && at - before.at < 1e9);
    return served && Math.max(served, changes.findLast(isQuick)?.at ?? served);
  },
};
export const queuesAndSheds = change(
  'Bound the queue and reject excess requests',
  'the proxy sheds requests that no backend has room for, and uses all backends if most appear down',
  { sheds: true, hasFloor: true },
);
export const sessionCaching = change('Let clients resume TLS sessions', 'clients resume their sessions', {
  resumesSessions: true,
});
export const scaling = change('Run more proxies', 'sessions are spread over two more proxies', {
  scalesOut: true,
});

interface Change {
  readonly at: Nanos;
  readonly backend: NodeId;
  readonly isUp: boolean;
}

const changesOf = ({ events }: History): readonly Change[] =>
  events
    .filter(({ kind, name }) => kind === 'note' && name === 'backend')
    .map(({ at, data }) => ({
      at,
      backend: String(field(data ?? null, 'backend')),
      isUp: field(data ?? null, 'isUp') === true,
    }));

/** The time for the proxy to mark a killed backend down, and to mark it up after its restart. */
export const detectionTime: Claim = {
  id: 'proxy/haproxy-check-fall',
  quote: 'With a check every 2 s and three failures required, a dead backend is detected within 10 s',
  measure({ fixed }) {
    // A simulated time cannot confirm a figure for a real system.
    if (fixed?.header.world === 'sim') return undefined;
    if (fixed === undefined || numberField(fixed.header.variant, 'checkEveryMs', 0) !== 2000) return undefined;
    const kill = fixed.faults.find(({ nemesis, skipped }) => nemesis === 'kill' && skipped === undefined);
    if (kill === undefined) return undefined;
    const { nodes, from, until = fixed.endedAt } = kill;
    const changes = changesOf(fixed).filter(({ backend }) => nodes.includes(backend));
    const down = changes.find(({ at, isUp }) => at > from && !isUp);
    const up = changes.find(({ at, isUp }) => at > until && isUp);
    if (down === undefined || up === undefined) return undefined;
    const calls = fixed.operations.filter(({ calledAt }) => calledAt >= from && calledAt < down.at);
    const failed = calls.filter(({ completion }) => completion.type !== 'ok').length;
    const measured = `a dead backend was marked down after ${formatDuration(down.at - from)}, and up ${formatDuration(up.at - until)} after its restart; ${failed} of ${calls.length} requests failed before it was marked down`;
    return { measured, holds: down.at - from <= 10e9 };
  },
};

/** Three failures among many requests eject a backend for longer than the fault lasted. */
export const maxFails: Claim = {
  id: 'proxy/nginx-max-fails',
  quote: 'Ejecting a backend for 30 s after three failures keeps the service available',
  measure({ flawed }) {
    if (flawed === undefined || numberField(flawed.header.variant, 'maxFails', 0) === 0) return undefined;
    const [fault] = flawed.faults;
    const ejections = flawed.events.filter(({ kind, name }) => kind === 'note' && name === 'left-alone');
    if (fault === undefined || ejections.length === 0) return undefined;
    const { from, until = flawed.endedAt } = fault;
    const later = flawed.operations.filter(({ calledAt, phase }) => calledAt > until + 1e9 && phase !== 'final');
    const failed = later.filter(({ completion }) => completion.type !== 'ok').length;
    const rate = numberField(fault.options, 'failureRate', 0);
    const measured = `${fault.nodes.join(' ')} failed ${percent(rate)} of their requests for ${formatDuration(until - from)}, and each was ejected for 30 s; from one second after the fault, ${percent(failed / later.length)} of all requests failed`;
    return { measured, holds: failed <= 0.1 * later.length };
  },
};

export const addedLatency: Claim = {
  id: 'proxy/added-latency',
  quote: 'A proxy adds 1 to 5 ms to a request',
  measure({ fixed }) {
    // Simulated delays are random draws, so they cannot confirm a latency claim.
    if (fixed === undefined || fixed.header.world === 'sim') return undefined;
    // Exclude the configured processing cost, and use a low percentile to exclude queueing.
    const costMs = numberField(fixed.header.variant, 'requestMs', 0);
    const added = fixed.operations.flatMap(({ completion, calledAt, returnedAt = calledAt }) =>
      completion.type === 'ok'
        ? [(returnedAt - calledAt) / 1e6 - numberField(completion.output, 'tookMs', 0) - costMs]
        : [],
    );
    const quick = percentile(added, 0.1);
    if (quick === undefined) return undefined;
    const measured = `the proxy adds ${quick.toFixed(1)} ms at p10 (no queueing), on top of the configured ${costMs} ms`;
    return { measured, holds: quick <= 5 };
  },
};
