/** The search on a replicated queue whose only consumer is the client, with `take`. */

import { milliseconds, seconds } from '#harness/core/model/define';
import type { RecoveryControls, StepControls } from '#harness/core/model/steps';
import type { Invocation, NodeId, Operation } from '#harness/core/model/types';
import { nodeOfClient } from '#workloads/search/load';
import { runSearch } from '#workloads/search/search';
import type { Given, Plan } from '../../parts/definition.ts';
import { isOk } from '../../parts/history.ts';
import { accepting202 } from '../../parts/pipeline.ts';
import { failoverNemeses, failoverOf, replicasAmong } from '../../parts/replicas/failover.ts';
import { hasWorked } from '../../parts/restarts.ts';
import { tryOut } from '../../parts/try-out.ts';
import type { Promises } from '../options.ts';
import { backlogOf, isEmptyTake, longestSilence } from '../rules/backlog.ts';
import { setupOf } from '../rules/ledger.ts';
import { createIds } from './scenario.ts';

/** The share of takes in the load of a run. Many runs have none, because each take with an unknown outcome can explain one loss. */
const takeShares = { mayRepeat: [0, 0, 0, 0.4], mustNotRepeat: [0, 0.4, 0.4] };
const shortestPause = milliseconds(200);
const take: Invocation = { action: 'take', input: null };

export const queuePlan = (given: Given<Promises>): Plan => ({
  duration: 0,
  nemeses: failoverNemeses(given.promises),
  adapt: accepting202('publish'),
  shows: ['takes'],
  async steps(controls) {
    const { cluster, clientNodes, random, send } = controls;
    const { promises } = given;
    const newEvent = createEvents(controls);
    const publish = (node: NodeId): Promise<Operation> => send({ ...newEvent(), node });
    const takeShare = random.pick(takeShares[promises.delivery === 'at-least-once' ? 'mayRepeat' : 'mustNotRepeat']);
    const { node: serving } = await tryOut(controls, newEvent);
    await tryOut(controls, (attempt) => (attempt === 0 ? { ...take, node: serving } : take));
    const nodes = replicasAmong(cluster.nodes, clientNodes);
    return runSearch(controls, {
      ...failoverOf(controls, promises, { nodes, write: publish, probe: publish }),
      operate(client, route) {
        const node = route?.node ?? nodeOfClient(clientNodes, client);
        return (route?.random ?? random).chance(takeShare) ? send({ ...take, node }) : publish(node);
      },
      rate: 40,
      verify: () => drain(controls, given, newEvent),
    });
  },
});

export async function recoverQueue(controls: RecoveryControls, given: Given<Promises>): Promise<void> {
  const { soFar, mustServe, giveUp } = controls;
  if (!hasWorked(soFar(), 'take')) return;
  if (backlogOf(soFar(), setupOf(given)).kind === 'lost') giveUp('events were already lost');
  const newEvent = createEvents(controls);
  await mustServe(newEvent);
  await mustServe(() => take);
  await drain(controls, given, newEvent);
}

function createEvents(controls: StepControls): () => Invocation {
  const newId = createIds(controls);
  return () => ({ action: 'publish', key: 'k1', input: newId() });
}

/** Takes events at each node that serves, until the queue is empty and no event is missing. Gives up if it never gets there. */
async function drain(controls: StepControls, given: Given<Promises>, newEvent: () => Invocation): Promise<void> {
  const { clientNodes, send, sleep, within, now, soFar, giveUp } = controls;
  const setup = setupOf(given);
  const startedAt = now();
  const deadline = startedAt + 3 * longestSilence(setup);
  let isEmptied = false;

  async function takeAllAt(node: NodeId): Promise<void> {
    while (now() < deadline) {
      const answer = await send({ ...take, node });
      if (!isOk(answer)) return;
      if (!isEmptyTake(answer)) continue;
      const { kind } = backlogOf(soFar(), setup);
      if (kind === 'lost') giveUp('the queue stayed empty');
      isEmptied = kind === 'settled';
      if (isEmptied) return;
      await sleep(Math.min(seconds(1), shortestPause + (now() - startedAt) / 8));
    }
  }
  async function drainAt(node: NodeId): Promise<void> {
    for (let pause = shortestPause; !isEmptied && now() < deadline; pause *= 1.5) {
      // Unlike a take, an event that gets no answer can hide no loss.
      const probe = await send({ ...newEvent(), node });
      if (isOk(probe)) await takeAllAt(node);
      await within(pause, () => isEmptied);
    }
  }
  await Promise.all(clientNodes.map(drainAt));
  if (!isEmptied) giveUp('`take` did not empty the queue');
}
