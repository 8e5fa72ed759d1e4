import { seconds } from '#harness/core/model/define';
import type { JsonObject, NodeId, Operation } from '#harness/core/model/types';
import { turnsOn } from '../../search/draws.ts';
import { type FaultChoice, survivedCrashes } from '../../search/faults.ts';
import type { Generation } from '../../search/generation.ts';
import { nodeOfClient } from '../../search/load.ts';
import { runSearch } from '../../search/search.ts';
import type { ScenarioDefinition } from '../parts/definition.ts';
import { degrade } from '../parts/dependency/dependency.ts';
import { backendsOf, eventRateOf, pipelineFaults, pipelineNemeses, takeDown } from '../parts/pipeline.ts';
import { failoverNemeses, failoverOf, replicasAmong, withFailoverHint } from '../parts/replicas/failover.ts';
import type { Promises } from './options.ts';
import { killWithEvents } from './scenarios/faults.ts';
import { queuePlan } from './scenarios/queue.ts';
import { type Bus, keys, scenario } from './scenarios/scenario.ts';
import { finish, replayOrGiveUp } from './scenarios/scripts.ts';

const hotShare = 0.6;
const keyCount = 200;
/** No throughput is promised, so the producers slow down while more events than this are waiting. */
const maxBacklog = 100;
const backlogInterval = seconds(1);
/** With longer faults, a run would have too few of them. */
const longestReaction = seconds(3);

const withConsumers = scenario({
  name: 'generated',
  about:
    'Thousands of events meet drawn faults, also long ones or with silence afterwards. With `consumers`, those, their links, the stub and each other service fail, and a replay or a wipe may end the run. With `failsOver`, the replicas get long partitions, overlapping outages and delayed messages.',
  rounds: 0,
  nemeses: (promises) => [
    ...pipelineNemeses(promises),
    ...(promises.failsOver ? failoverNemeses(promises) : ['crash-point']),
    ...(promises.rebuilds ? ['wipe'] : []),
  ],
  async steps(bus) {
    const { random, promises, consumers } = bus;
    const hasHotKeys = turnsOn(random);
    const countsUp = turnsOn(random);
    let position = 0;
    function nextKey(): string {
      if (hasHotKeys && random.chance(hotShare)) return random.pick(keys);
      return `k${countsUp ? 1 + (position++ % keyCount) : random.int(1, keyCount)}`;
    }
    if (bus.has('poison') && turnsOn(random)) await bus.publish('k1', bus.newId(), 'poison');
    const throttle = createThrottle(bus);
    const generation: Generation = {
      async operate(client, route) {
        const node = route?.node ?? nodeOfClient(bus.clientNodes, client);
        const event = await bus.publish(promises.failsOver ? keyAt(bus, node, nextKey()) : nextKey());
        await throttle.wait();
        return event;
      },
      rate: eventRateOf(bus),
      faults: [...pipelineFaults(bus, promises, consumers), ...stubFaults(bus)],
      backends: promises.survives === 'nothing' ? [] : backendsOf(bus, consumers),
      hooks: [],
      reactsWithin: Math.min(longestReaction, promises.deliversWithin),
      crashes: {
        targets: () => ['all'],
        nemeses: () => survivedCrashes(promises),
      },
      async verify() {
        await bus.catchUp();
        await bus.drain();
        throttle.reset();
      },
    };
    const searched = await runSearch(bus, promises.failsOver ? withReplicas(bus, generation) : generation);
    await finish(bus);
    const proof = `${searched}${await resetConsumers(bus)}`;
    return bus.cluster.nodes.length > 1 && promises.failsOver === undefined ? withFailoverHint(bus, proof) : proof;
  },
});

export const generated: ScenarioDefinition<Promises> = {
  ...withConsumers,
  needs: [
    {
      text: '`consumers`, or several nodes and the promise `failsOver`',
      isMet: ({ promises }) => promises.consumers !== undefined || promises.failsOver === true,
    },
  ],
  plan: (given) => (given.has('take') ? queuePlan(given) : withConsumers.plan(given)),
};

function withReplicas(bus: Bus, generation: Generation): Generation {
  const { cluster, clientNodes, consumers, promises } = bus;
  const others = cluster.nodes.filter((node) => !consumers.includes(node));
  const nodes = replicasAmong(others.length > 1 ? others : cluster.nodes, clientNodes);
  const publish = (node: NodeId): Promise<Operation> => bus.publish(keyAt(bus, node, 'k1'));
  const failover = failoverOf(bus, promises, { nodes, write: publish, probe: publish });
  // These faults need a broker that works, but the last round may have ended with an election.
  const whenServing = generation.faults.map((choice) => ({
    ...choice,
    inject: () => bus.drain().then(() => choice.inject()),
  }));
  return { ...generation, ...failover, faults: [...failover.faults, ...whenServing], backends: [] };
}

/** Returns the first key from this one on whose producer is the node. */
function keyAt(bus: Bus, node: NodeId, key: string): string {
  const following = bus.clientNodes.map((_, step) => `k${Number(key.slice(1)) + step}`);
  return following.find((other) => bus.producerOf(other) === node) ?? key;
}

function createThrottle({ now, sleep, look }: Bus) {
  // Events from before this time may be lost for good, if the promise allows that.
  let since = now();
  let lookedAt = now();
  let backlog = 0;
  return {
    async wait(): Promise<void> {
      if (now() - lookedAt > backlogInterval) {
        lookedAt = now();
        backlog = (await look()).missing.filter(({ calledAt }) => calledAt >= since).length;
      }
      if (backlog > maxBacklog) await sleep(backlogInterval);
    },
    reset(): void {
      since = now();
      backlog = 0;
    },
  };
}

function stubFaults(bus: Bus): FaultChoice[] {
  const { dependency } = bus.promises;
  if (dependency === undefined) return [];
  const failures: JsonObject[] = [
    { status: 503, times: 2 },
    { failure: 'close', times: 1 },
  ];
  return [
    ...failures.map((options) => ({ kind: 'dependency', inject: () => degrade(bus, dependency, options) })),
    // The stub answers so quickly that any other kill rarely meets an event.
    { kind: 'kill while handling', inject: () => killWithEvents(bus, keys.length) },
  ];
}

/** This comes last, because the order of effects cannot be checked after it. */
async function resetConsumers(bus: Bus): Promise<string> {
  const resets = [...(bus.has('replay') ? ['replay'] : []), ...(bus.promises.rebuilds ? ['wipe'] : [])];
  if (resets.length === 0 || !turnsOn(bus.random)) return '';
  const reset = bus.random.pick(resets);
  await bus.look();
  if (reset === 'replay') await replayOrGiveUp(bus);
  else await (await takeDown(bus, 'wipe', bus.consumers)).heal();
  await bus.catchUp();
  return `; then a ${reset}`;
}
