/** Situations in which an event may be lost, repeated or overtaken. */

import { milliseconds, seconds } from '#harness/core/model/define';
import type { Completion, NodeId } from '#harness/core/model/types';
import { needsHook, needsPromise } from '../../parts/definition.ts';
import { type Dependency, degrade } from '../../parts/dependency/dependency.ts';
import { isOk } from '../../parts/history.ts';
import { noiseOf } from '../../parts/limits.ts';
import { backendsOf, mute, takeDown } from '../../parts/pipeline.ts';
import { survivesKill, worstCrash } from '../../parts/promises.ts';
import { amidEvents, hold } from './faults.ts';
import { outages } from './outages.ts';
import { type Bus, scenario } from './scenario.ts';

const consumerKilled = scenario({
  name: 'consumer-killed',
  about:
    'A consumer is killed while the stub holds its event and later ones pass. Then all consumers are stopped and killed under load.',
  rounds: 3,
  nemeses: () => ['stop'],
  async steps(bus) {
    const held = bus.promises.dependency && (await hold(bus, 'hang'));
    if (held) {
      // Time for a periodic commit of offsets, or for the acknowledgement of a later event that covers this one.
      await bus.publishToAll();
      await bus.sleep(seconds(bus.vary(1, 1.2, 1.4)));
      await held.interrupt();
      await bus.drain();
    }
    for (const nemesis of held ? bus.vary(['stop', 'kill'], ['kill', 'stop']) : ['kill', 'stop', 'kill'])
      await restartAmidEvents(bus, nemesis);
    const proof = 'the consumers were stopped and killed while events were published';
    return held
      ? `${held.from} was killed while it handled ${held.id}; then ${proof}`
      : `${proof} (only \`dependency\` could show that one was being handled)`;
  },
});

const handlerFails = scenario({
  name: 'handler-fails',
  about:
    'The stub answers HTTP 503 to one event, disconnects on one, and holds one for up to 5 s more than `deliversWithin`. With `skipsPoison`, another event can never be handled.',
  needs: [
    {
      text: '`dependency` or the promise `skipsPoison`',
      isMet: ({ promises }) => Boolean(promises.dependency ?? promises.skipsPoison),
    },
  ],
  rounds: 3,
  async steps(bus) {
    const { dependency, skipsPoison } = bus.promises;
    const proofs = dependency
      ? [await refuseEvent(bus, dependency, 503), await refuseEvent(bus, dependency, 'close'), await outwait(bus)]
      : [];
    if (bus.has('poison')) {
      const poison = await bus.publish('k1', bus.newId(), 'poison');
      if (!isOk(poison)) bus.giveUp('the event of `poison` was not acknowledged');
      await bus.drain();
      proofs.push(`events followed the poison event ${poison.input}`);
    } else if (skipsPoison && dependency) proofs.push(await refuseEvent(bus, dependency, 400));
    return proofs.join('; ');
  },
});

const brokerDown = scenario({
  name: 'broker-down',
  about:
    'The producers cannot reach each other service in turn, and are killed. Then all nodes go down with events waiting.',
  needs: [survivesKill],
  rounds: 3,
  nemeses: ({ survives }) => ['partition', worstCrash(survives)],
  async steps(bus) {
    const { clientNodes, consumers, promises } = bus;
    const backends = backendsOf(bus, [...clientNodes, ...consumers]);
    for (const backend of backends) {
      const cut = await mute(bus, clientNodes, backend);
      const publishing = bus.publishToAll();
      await bus.sleep(seconds(1));
      const down = await takeDown(bus, 'kill', clientNodes);
      await Promise.all([cut.heal(), publishing]);
      await down.heal();
      await bus.drain();
    }
    const held = promises.dependency && (await hold(bus, 'hang'));
    const outage = await amidEvents(bus, () => bus.inject(worstCrash(promises.survives), { target: 'all' }));
    if (held)
      await bus.within(seconds(5), () => bus.requestsWith(held.id).every(({ outcome }) => outcome !== undefined));
    await held?.release();
    await outage.heal();
    await bus.drainRepeats();
    const cuts =
      backends.length === 0 ? '' : `the producers were killed while cut off from ${backends.join(', then ')}; `;
    return `${cuts}all nodes ${promises.survives === 'kill' ? 'were killed' : 'lost power'} while events were published`;
  },
});

const replayInterrupted = scenario({
  name: 'replay-interrupted',
  about: 'A consumer is killed in the middle of a replay. Every event must take effect again.',
  needs: [needsHook('replay')],
  rounds: 3,
  async steps(bus) {
    for (let left = bus.vary(5, 7, 10); left > 0; left--) await bus.publishToAll();
    await finish(bus);
    const since = bus.now();
    // A hook that throws shows before the fault.
    await replayOrGiveUp(bus);
    await finish(bus);
    const { effects } = await bus.look();
    const middle = String(effects[effects.length >> 1]);
    // Many consumers leave out their calls during a replay.
    if (bus.requestsWith(middle, since).length === 0) {
      await replayOrGiveUp(bus);
      await (await takeDown(bus, 'kill', bus.consumers)).heal();
      await bus.drain();
      return 'the consumers were killed right after `replay` returned (only a call to `dependency` could show that the replay was still running)';
    }
    const calls: Promise<Completion>[] = [];
    const held = await hold(bus, 'hang', middle, () => calls.push(replay(bus)));
    await held.interrupt();
    const outcome = await calls[0];
    if (outcome?.type !== 'ok') await replayOrGiveUp(bus);
    await bus.drain();
    return `${held.from} was killed while it replayed ${held.id}`;
  },
});

const consumerWiped = scenario({
  name: 'consumer-wiped',
  about: 'The consumers restart with empty disks.',
  needs: [needsPromise('rebuilds')],
  rounds: 1,
  nemeses: () => ['wipe'],
  async steps(bus) {
    await bus.drainRepeats();
    const { effects } = await bus.look();
    await restartAmidEvents(bus, 'wipe');
    return `the consumers lost their disks after ${effects.length} effects`;
  },
});

export const eventLoss = [consumerKilled, handlerFails, brokerDown, replayInterrupted, consumerWiped, ...outages];

export const acknowledgementLost = scenario({
  name: 'acknowledgement-lost',
  about:
    'A consumer is killed between the effect at the stub and its answer. With `effects`, one handler is slow, and the consumers are killed while cut off from each other service in turn.',
  rounds: 2,
  nemeses: () => ['partition'],
  async steps(bus) {
    const { consumers, promises, has } = bus;
    const proofs: string[] = [];
    if (promises.dependency) {
      const held = await hold(bus, 'hang-reply');
      await held.interrupt();
      proofs.push(`${held.from} was killed after the stub had taken ${held.id}`);
    }
    if (promises.dependency && has('effects')) {
      await bus.drain();
      // A second consumer may get the event before the first has recorded it.
      const held = await hold(bus, 'hang-reply');
      await bus.sleep(promises.deliversWithin);
      await held.release();
    }
    for (const backend of has('effects') ? backendsOf(bus, consumers) : []) {
      await bus.drain();
      const cut = await amidEvents(bus, () => mute(bus, consumers, backend));
      await bus.publishToAll();
      await bus.sleep(milliseconds(500));
      const down = await takeDown(bus, 'kill', consumers);
      await cut.heal();
      await down.heal();
      proofs.push(`the consumers were killed under load while cut off from ${backend}`);
    }
    if (proofs.length === 0) await restartAmidEvents(bus, 'kill');
    await bus.drainRepeats();
    return proofs.join('; ') || 'the consumers were killed while events were published';
  },
});

export const eventDelayed = scenario({
  name: 'event-delayed',
  about:
    'Later events of a key are published while the stub holds one, while one is retried, and while the consumers restart.',
  needs: [needsPromise('ordered')],
  rounds: 2,
  async steps(bus) {
    const { dependency } = bus.promises;
    const proofs: string[] = [];
    if (dependency) {
      const held = await hold(bus, 'hang');
      for (let left = bus.vary(3, 5, 8); left > 0; left--) await bus.publish();
      await bus.sleep(seconds(1));
      await held.release();
      await bus.drain();
      proofs.push(`the stub held ${held.id} while its key got more events`, await refuseEvent(bus, dependency, 503));
    }
    await restartAmidEvents(bus, 'kill');
    return [...proofs, 'events were published before and after a restart of the consumers'].join('; ');
  },
});

const replay = ({ hook, clientNodes }: Bus): Promise<Completion> =>
  hook({ action: 'replay', input: null, node: clientNodes[0] as NodeId });

export async function replayOrGiveUp(bus: Bus): Promise<void> {
  const outcome = await replay(bus);
  if (outcome.type !== 'ok') bus.giveUp(`the hook \`replay\` did not succeed (${outcome.error})`);
}

/** An effect comes before its acknowledgement, and a replay may leave out the events that are still being handled. */
export async function finish(bus: Bus): Promise<void> {
  await bus.drain();
  const from = bus.now();
  await bus.sleep(seconds(1) + bus.promises.deliversWithin);
  await bus.sleep(noiseOf(bus.soFar(), { from, to: bus.now() }));
}

async function restartAmidEvents(bus: Bus, nemesis: string): Promise<void> {
  const down = await amidEvents(bus, () => takeDown(bus, nemesis, bus.consumers));
  await bus.publishToAll();
  await down.heal();
  // These may overtake the events that wait for their redelivery.
  for (let round = 0; round < 2; round++) await bus.publishToAll();
  await bus.drain();
}

/** A consumer may take its own timeout for a success. */
async function outwait(bus: Bus): Promise<string> {
  const { id, from, release } = await hold(bus, 'hang');
  const outcome = await bus.within(seconds(5) + bus.promises.deliversWithin, () => bus.requestsWith(id)[0]?.outcome);
  await release();
  await bus.drain();
  return `${from} ${outcome === undefined ? 'did not time' : 'timed'} out while the stub held ${id}`;
}

/** HTTP 400 comes for good, and the others once. */
async function refuseEvent(bus: Bus, dependency: Dependency, status: 400 | 503 | 'close'): Promise<string> {
  const id = bus.newId();
  const fault = await degrade(bus, dependency, {
    ...(status === 'close' ? { failure: status } : { status }),
    contains: id,
    ...(status !== 400 && { times: 1 }),
    // The next event is then already waiting when this one fails.
    ...(status === 503 && { latencyMs: bus.vary(100, 200) }),
  });
  await bus.publish('k1', id);
  await bus.publish();
  await bus.until(bus.patience, `${id} did not reach the stub`, () => bus.requestsWith(id)[0]?.outcome);
  if (status !== 400) await fault.heal();
  await bus.drain();
  return `${id} got ${status === 'close' ? 'a disconnect' : `HTTP ${status}`}`;
}
