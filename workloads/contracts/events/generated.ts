import { seconds } from '../../../harness/core/model/define.ts';
import type { JsonObject } from '../../../harness/core/model/types.ts';
import { turnsOn } from '../../search/draws.ts';
import { type FaultChoice, survivedCrashes } from '../../search/faults.ts';
import { degrade } from '../parts/dependency.ts';
import { backendsOf, eventRateOf, pipelineFaults, pipelineNemeses, takeDown } from '../parts/pipeline.ts';
import { generate } from '../parts/search.ts';
import { killWithEvents } from './scenarios/faults.ts';
import { type Bus, keys, scenario } from './scenarios/scenario.ts';
import { finish, replayOrGiveUp } from './scenarios/scripts.ts';

const hotShare = 0.6;
const keyCount = 200;
/** No throughput is promised, so the producers slow down while more events than this are waiting. */
const maxBacklog = 100;
const backlogInterval = seconds(1);
/** With longer faults, a run would have too few of them. */
const longestReaction = seconds(3);

export const generated = scenario({
  name: 'generated',
  about:
    'Thousands of events if the consumers keep up, on most seeds with hot keys. The consumers, their links, the stub and each other service fail at random, also for long or with silence afterwards. A replay or a wipe may end the run.',
  rounds: 0,
  nemeses: (promises) => [...pipelineNemeses(promises), 'crash-point', ...(promises.rebuilds ? ['wipe'] : [])],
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
    const proof = await generate(bus, {
      async operate() {
        const event = await bus.publish(nextKey());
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
    });
    await finish(bus);
    return `${proof}${await resetConsumers(bus)}`;
  },
});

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
