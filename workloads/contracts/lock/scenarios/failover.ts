/**
 * The search on a replicated lock. Its load consists of *contests*: an owner takes a new lock, while a contender at
 * each node asks for the same lock.
 */

import { hasErrorKind } from '#harness/core/measure/outcomes';
import { seconds } from '#harness/core/model/define';
import type { Nanos, NodeId, Operation } from '#harness/core/model/types';
import { nodeOfClient } from '#workloads/search/load';
import { runSearch } from '#workloads/search/search';
import { wasDeclined } from '../../parts/completions.ts';
import { needsPromise, type ScenarioDefinition } from '../../parts/definition.ts';
import { isOk } from '../../parts/history.ts';
import { failoverNemeses, failoverOf, reactionTimeOf, replicasAmong } from '../../parts/replicas/failover.ts';
import type { Promises } from '../options.ts';
import { isGrant } from '../rules/holds.ts';
import { type Locks, locksOf, tryOperations } from './scenario.ts';

/** Limits the contenders' open requests, because each may block a thread of its node. */
const maxContendersPerNode = 8;
/** The longest lease for which a contest may last several leases. A round has to wait for all of its contests. */
const shortLease = seconds(5);
/** The share of contenders that ask just after the first owner. */
const earlyShare = 0.3;

export const failover: ScenarioDefinition<Promises> = {
  name: 'failover',
  about:
    'Owners hold and renew locks through drawn rounds of outages, long partitions, late messages and crashes. Other clients ask for them at every node.',
  needs: [needsPromise('failsOver')],
  plan: ({ promises, has }) => ({
    duration: 0,
    nemeses: failoverNemeses(promises),
    shows: ['one-holder'],
    async steps(controls) {
      const { cluster, clientNodes } = controls;
      const locks = locksOf(controls, promises, has('write'));
      await tryOperations(locks);
      const contests = createContests(locks, has('renew'));
      const proof = await runSearch(locks, {
        ...failoverOf(locks, promises, {
          nodes: replicasAmong(cluster.nodes, clientNodes),
          write: contests.begin,
          probe: (node) => locks.visit(locks.newKey(), node),
        }),
        operate: (client, route) => contests.begin(route?.node ?? nodeOfClient(clientNodes, client)),
        rate: 6,
        verify: contests.finish,
      });
      await contests.finish();
      return proof;
    },
  }),
};

interface Contests {
  /**
   * Starts a contest, and resolves to the first owner's `acquire`. The contest continues in the background. Any owner
   * that is granted the lock releases it only when the contest's time is up.
   */
  begin(node: NodeId): Promise<Operation>;
  /** Waits for the end of all contests. */
  finish(): Promise<void>;
}

function createContests(locks: Locks, canRenew: boolean): Contests {
  const { promises, lease, clientNodes, random, now, sleep, use } = locks;
  const reaction = reactionTimeOf(promises);
  const outlastsLeases = canRenew && lease <= shortLease;
  // A lock should be held for longer than a failover takes, and a contender should wait for longer than one lease.
  const longestHold = outlastsLeases ? 3 * Math.max(lease, reaction) : Math.min(3 * reaction, 1.2 * lease);
  const openRequests = new Set<{ readonly node: NodeId }>();
  const running: Promise<void>[] = [];

  /** Holds a granted lock until `end`, but at least long enough for a double grant to show, and then releases it. */
  async function keep(grant: Operation, end: Nanos): Promise<void> {
    if (locks.canWrite) await use('write', grant);
    while (canRenew && now() + lease / 3 < end) {
      await sleep(lease / 3);
      const renewal = await use('renew', grant);
      // A new leader may extend all leases, so only an owner that tries again holds its lock across a failover.
      if (!isOk(renewal) && wasDeclined(renewal.completion)) break;
    }
    await sleep(Math.max(locks.moment, end - now()));
    if (locks.canWrite) await use('write', grant);
    await use('release', grant);
  }

  /** Asks until the lock is granted, and for the last time after `end`. */
  async function challenge(key: string, node: NodeId, end: Nanos): Promise<void> {
    await sleep(random.chance(earlyShare) ? locks.moment : random.unit() * (end - now()));
    while ([...openRequests].filter((open) => open.node === node).length < maxContendersPerNode) {
      const request = { node };
      openRequests.add(request);
      const answer = await (outlastsLeases ? locks.askWithLongTimeout(key, node) : locks.ask(key, node));
      openRequests.delete(request);
      if (isGrant(answer)) return keep(answer, end);
      // A request that has timed out may still wait in the service.
      if (answer.calledAt > end || hasErrorKind(answer.completion, 'timeout')) return;
      await sleep(longestHold / 6);
    }
  }

  return {
    begin(node) {
      const key = locks.newKey();
      const end = now() + random.unit() * longestHold;
      const first = locks.ask(key, node);
      running.push(first.then((answer) => (isGrant(answer) ? keep(answer, end) : undefined)));
      running.push(...clientNodes.map((other) => challenge(key, other, end)));
      return first;
    },
    async finish() {
      await Promise.all(running.splice(0));
    },
  };
}
