/** The probes of a proxy's configuration. They wait for the timeouts and health checks that its files set. */
import type { Deployment, Probe } from '#harness/core/model/configuration';
import { seconds } from '#harness/core/model/define';
import type { Scenario, Workload } from '#harness/core/model/target';
import type { Checker } from '#harness/core/model/verdict';
import type { RunResult } from '#targets/catalogue/results';
import { deliveries } from '#workloads/deliveries';
import { readAfterWrite } from '../probes.ts';
import { between, lightLoad } from '../scenarios.ts';
import { executedOnce, outages } from './checkers.ts';
import { firstBackend, proxyNode } from './layout.ts';
import { patienceMs } from './routes.ts';

export type Advice = Pick<Probe, 'advice' | 'settings'>;

/** What the files say about a failing backend. The times are in seconds, and are the longest over all routes. */
export interface FailurePolicy {
  /** The timeouts for a backend's response, on each route that has one. */
  readonly responseTimeouts: readonly number[];
  /** Until the proxy stops using a backend that failed. 0 if it never does. */
  readonly ejectsAfter: number;
  /** Until it uses that backend again. */
  readonly readmitsAfter: number;
  /** Until health checks run at their normal interval. Default: 0. */
  readonly warmUp?: number;
  readonly retries: Advice;
  readonly health: Advice;
  /** Undefined if nothing is cached. */
  readonly cache: Advice | undefined;
}

/** The probes bring their own checkers. */
export const proxiedRequests: Workload = { ...deliveries, name: 'proxied-requests', checkers: () => [] };

/** In seconds. It covers the longest default, which is nginx's 60 s. */
const maxWait = 65;

const load = { ...lightLoad, workload: proxiedRequests.name };

const summaryOf =
  ({ name }: Checker) =>
  ({ verdicts }: RunResult): string | undefined =>
    verdicts.find(({ checker }) => checker === name)?.summary;

export function guaranteesOf(policy: FailurePolicy, hasBackends: boolean): Deployment['guarantees'] {
  const stateless = { notApplicable: 'a proxy stores no writes' };
  const noBackend = { notApplicable: 'the configuration has no upstream server' };
  const noCache = { notApplicable: 'the configuration caches nothing' };
  return {
    'failover-loss': stateless,
    'power-loss': stateless,
    'stale-reads': policy.cache === undefined || !hasBackends ? noCache : staleReads(policy.cache),
    duplicates: hasBackends ? duplicates(policy) : noBackend,
    recovery: hasBackends ? recovery(policy) : noBackend,
  };
}

function duplicates({ responseTimeouts, retries }: FailurePolicy): Probe {
  const longest = Math.max(0, ...responseTimeouts.filter((timeout) => timeout <= maxWait));
  const isCut = responseTimeouts.some((timeout) => timeout > maxWait);
  // While the backends hold their responses, the failing one gets several requests before the proxy can eject it.
  const holdMs = 1000 * Math.min(1, ...responseTimeouts.map((timeout) => timeout / 2));
  const [sending, quiet] = [6, longest + 2];
  const scenario: Scenario = {
    ...load,
    workloadOptions: { quietMs: 1000 * quiet },
    rate: 60,
    concurrency: 100,
    // The backends' records decide the result, however few requests succeed in time.
    leastSuccess: 0,
    duration: seconds(sending + quiet),
    faults: [between(1, sending, 'operator', { role: 'dependency', target: 'all', command: { holdMs }, undo: {} })],
    checkers: [executedOnce],
  };
  return {
    about: `a backend executes a POST, and then resets the connection, answers 500 or stays silent${isCut ? ` (a timeout above ${maxWait} s is not awaited)` : ''}`,
    scenario,
    figure: summaryOf(executedOnce),
    ...retries,
  };
}

function recovery({ ejectsAfter, readmitsAfter, warmUp = 0, health }: FailurePolicy): Probe {
  // After the ejection, 4 s of requests must have time to fail before the backend comes back.
  const lasts = Math.max(4, Math.min(ejectsAfter, maxWait)) + 4 + patienceMs / 1000;
  const killedAt = Math.min(warmUp, maxWait) + 3;
  const pausedAt = killedAt + lasts + Math.min(readmitsAfter, maxWait) + 6;
  const target = { target: firstBackend };
  const rate = 40;
  return {
    about: `the first server of each upstream group is killed, and later paused. A request fails if it takes over ${patienceMs / 1000} s`,
    scenario: {
      ...load,
      rate,
      // Enough to keep the rate even if every request hangs.
      concurrency: (rate * patienceMs) / 1000,
      duration: seconds(pausedAt + lasts + 1),
      faults: [
        between(killedAt, killedAt + lasts, 'kill', target),
        between(pausedAt, pausedAt + lasts, 'pause', target),
      ],
      checkers: [outages],
    },
    figure: summaryOf(outages),
    ...health,
  };
}

const staleReads = (advice: Advice): Probe => ({
  about: 'a client reads a URL, posts to it and reads it again, and the backends allow caching for 60 s',
  scenario: {
    ...lightLoad,
    workload: readAfterWrite.name,
    workloadOptions: { writeAt: proxyNode, readAt: proxyNode, mayBeStale: true },
    rate: 60,
    checkers: [],
  },
  ...advice,
});
