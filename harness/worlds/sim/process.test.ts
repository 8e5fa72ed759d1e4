/** The lifecycle of a simulated process, as its clients and peers see it. */
import { describe, expect, it } from 'vitest';
import type { NodeFactory } from '../../core/model/node.ts';
import type { Reply } from '../../core/model/target.ts';
import type { NodeEvent } from '../../core/model/types.ts';
import { createToyWorld, type ToyOptions, toyNode } from './toy.fixture.ts';

const ms = 1_000_000;

function create(options: ToyOptions = {}) {
  const toyWorld = createToyWorld(options);
  const events = (node: string): string[] =>
    toyWorld.lines
      .map((line) => JSON.parse(line) as { t: string } & NodeEvent)
      .filter((event) => event.t === 'event' && event.node === node && event.kind !== 'note')
      .map((event) => event.kind);
  return { ...toyWorld, events, cluster: toyWorld.world.cluster };
}

/** Logs the events that n1 handles, across restarts. */
function recordingNode(log: string[]): NodeFactory {
  return (environment, variant) => {
    const inner = toyNode(environment, variant);
    const { self, timers, clock } = environment;
    return {
      ...inner,
      start() {
        if (self !== 'n1') return;
        log.push('start');
        const began = clock.monotonic();
        timers.set('early', 30 * ms, () => log.push(`early after ${Math.round((clock.monotonic() - began) / ms)}`));
        timers.set('moved', 35 * ms, () => log.push('moved'));
      },
      onMessage(_, body) {
        log.push(`message ${JSON.stringify(body)}`);
        timers.set('moved', 100 * ms, () => log.push('moved'));
      },
      onRequest(body, reply) {
        const { to } = body as { to?: string };
        if (self !== 'n1') environment.network.send(to ?? 'n1', { type: 'hello' });
        else log.push('request');
        reply(null);
      },
    };
  };
}

describe('kill -9', () => {
  it('ends the process but keeps unsynced writes, and healing restarts it', async () => {
    const { ask, cluster, pass, events } = create({ variant: { careless: true } });
    await pass(20 * ms);
    for (let i = 0; i < 5; i++) await ask('n1', { verb: 'add' });
    const active = await cluster.inject({ kind: 'kill', nodes: ['n1'] });
    expect(active.evidence).toEqual({ took: true, how: 'n1: process 1 running → no process' });
    expect(await ask('n1', { verb: 'read' })).toEqual({ kind: 'refused', reason: 'connection refused' });
    expect(await cluster.inspect('n1')).toBeUndefined();
    expect(await active.heal()).toEqual({ took: true, how: 'n1: process 2 running' });
    await pass(1);
    expect(await ask('n1', { verb: 'read' })).toEqual({ kind: 'answer', body: { count: 5 } });
    expect(events('n1')).toEqual(['started', 'killed', 'started']);
  });

  it('resets requests in flight, leaving their outcome unknown', async () => {
    const { world, cluster, pass } = create({
      node: (environment, variant) => ({ ...toyNode(environment, variant), onRequest() {} }),
    });
    await pass(20 * ms);
    const replies: Reply[] = [];
    world.connection(0, 'n1').request('n1', { verb: 'add' }, 1000 * ms, (reply) => replies.push(reply));
    await pass(20 * ms);
    await cluster.inject({ kind: 'kill', nodes: ['n1'] });
    await pass(100 * ms);
    expect(replies).toEqual([{ kind: 'lost', reason: 'reset' }]);
    await pass(2000 * ms);
    expect(replies.length).toBe(1);
  });

  it('loses messages sent to the dead process, even if a new one has started', async () => {
    const network = {
      delay: { median: [10 * ms, 10 * ms] as const, spread: 0, tailChance: 0, tailShape: 1, max: 20 * ms },
    };
    const log: string[] = [];
    const { world, cluster, pass, lines } = create({ node: recordingNode(log), network, messages: true });
    await pass(20 * ms);
    world.connection(0, 'n2').request('n2', {}, 1000 * ms, () => {});
    await pass(15 * ms);
    await (await cluster.inject({ kind: 'kill', nodes: ['n1'] })).heal();
    await pass(20 * ms);
    expect(log.filter((entry) => entry.startsWith('message'))).toEqual([]);
    expect(lines.filter((line) => line.includes('"lost":"down"')).length).toBe(1);
  });

  it('keeps a node down until both of two overlapping kills are healed', async () => {
    const { cluster, pass, events } = create();
    await pass(20 * ms);
    const first = await cluster.inject({ kind: 'kill', nodes: ['n1', 'n2'] });
    const second = await cluster.inject({ kind: 'kill', nodes: ['n1'] });
    expect(second.evidence.took).toBe(true);
    expect((await first.heal()).how).toBe('n1: still down because of another fault | n2: process 2 running');
    await first.heal();
    expect(await cluster.inspect('n1')).toBeUndefined();
    await second.heal();
    expect(await cluster.inspect('n1')).toBeDefined();
    expect(events('n1')).toEqual(['started', 'killed', 'started']);
  });

  it('cancels the timers and syncs of the dead process', async () => {
    const log: string[] = [];
    const { cluster, pass } = create({ node: recordingNode(log) });
    await pass(20 * ms);
    await (await cluster.inject({ kind: 'kill', nodes: ['n1'] })).heal();
    await pass(200 * ms);
    expect(log).toEqual(['start', 'start', 'early after 30', 'moved']);
  });
});

describe('a power cut', () => {
  it('loses unsynced writes but no synced ones', async () => {
    let lostSome = false;
    for (let seed = 0; seed < 12; seed++) {
      for (const careless of [false, true]) {
        const { ask, cluster, pass } = create({ seed, variant: { careless } });
        await pass(20 * ms);
        for (let i = 0; i < 300; i++) await ask('n1', { verb: 'add' });
        const active = await cluster.inject({ kind: 'power', nodes: ['n1'] });
        expect(active.evidence.how).toContain('unsynced sectors');
        await active.heal();
        await pass(1);
        const reply = (await ask('n1', { verb: 'read' })) as { body: { count: number } };
        if (!careless) expect(reply.body.count).toBe(300);
        else if (reply.body.count < 300) lostSome = true;
      }
    }
    expect(lostSome).toBe(true);
  });
});

describe('a pause', () => {
  it('queues events and handles them in order on resume', async () => {
    const log: string[] = [];
    const { world, cluster, pass } = create({ node: recordingNode(log), startJitter: 1 });
    await pass(10 * ms);
    const active = await cluster.inject({ kind: 'pause', nodes: ['n1'] });
    expect(active.evidence).toEqual({ took: true, how: 'n1: process 1 paused' });
    expect(await cluster.inspect('n1')).toBeUndefined();
    await pass(28 * ms);
    // Both timers have fired by now.
    world.connection(0, 'n2').request('n2', {}, 1000 * ms, () => {});
    await pass(22 * ms);
    const replies: Reply[] = [];
    world.connection(1, 'n1').request('n1', {}, 1000 * ms, (reply) => replies.push(reply));
    await pass(40 * ms);
    expect([log, replies]).toEqual([['start'], []]);
    expect((await active.heal()).how).toBe('n1: process 1 running');
    expect(log[1]).toBe('early after 100');
    expect(log.slice(2)).toEqual(['moved', 'message {"type":"hello"}', 'request']);
    await pass(20 * ms);
    expect(replies).toEqual([{ kind: 'answer', body: null }]);
  });

  it('does not fire a timer that an earlier queued message resets', async () => {
    const log: string[] = [];
    const { world, cluster, pass } = create({ node: recordingNode(log), startJitter: 1 });
    await pass(10 * ms);
    const active = await cluster.inject({ kind: 'pause', nodes: ['n1'] });
    world.connection(0, 'n2').request('n2', {}, 1000 * ms, () => {});
    await pass(80 * ms);
    await active.heal();
    expect(log).toEqual(['start', 'message {"type":"hello"}', 'early after 90']);
    await pass(101 * ms);
    expect(log.at(-1)).toBe('moved');
  });

  it('makes clients time out', async () => {
    const { ask, cluster, pass } = create();
    await pass(20 * ms);
    await cluster.inject({ kind: 'pause', nodes: ['n1'] });
    expect(await ask('n1', { verb: 'read' }, 300 * ms)).toEqual({ kind: 'lost', reason: 'timeout' });
  });

  it('also applies to a process that restarts during it', async () => {
    const { cluster, pass, events, ask } = create();
    await pass(20 * ms);
    const paused = await cluster.inject({ kind: 'pause', nodes: ['n1'] });
    const down = await cluster.inject({ kind: 'kill', nodes: ['n1'] });
    expect((await down.heal()).how).toBe('n1: process 2 paused');
    await pass(50 * ms);
    expect(await cluster.inspect('n1')).toBeUndefined();
    await paused.heal();
    expect(await ask('n1', { verb: 'read' })).toEqual({ kind: 'answer', body: { count: 0 } });
    expect(events('n1')).toEqual(['started', 'paused', 'killed', 'started', 'paused', 'resumed']);
  });

  it('takes effect on a node that is down', async () => {
    const { cluster, pass } = create();
    await pass(20 * ms);
    const down = await cluster.inject({ kind: 'kill', nodes: ['n1'] });
    const paused = await cluster.inject({ kind: 'pause', nodes: ['n1'] });
    expect(paused.evidence.took).toBe(true);
    await paused.heal();
    await down.heal();
    expect(await cluster.inspect('n1')).toBeDefined();
  });
});

describe('a node whose handler throws', () => {
  it('crashes, has the error recorded, and stays down until restarted', async () => {
    const { ask, cluster, pass, lines, world } = create();
    await pass(20 * ms);
    await ask('n1', { verb: 'bomb', to: 'n2' });
    await pass(2000 * ms);
    expect(await ask('n2', { verb: 'read' })).toEqual({ kind: 'refused', reason: 'connection refused' });
    expect(lines.some((line) => line.includes('"kind":"crashed","name":"Error: n2 was bombed"'))).toBe(true);
    expect(world.crashes.map(({ node }) => node)).toEqual(['n2']);
    const active = await cluster.inject({ kind: 'kill', nodes: ['n2'] });
    expect(active.evidence.took).toBe(true);
    await active.heal();
    await pass(1);
    expect(await ask('n2', { verb: 'read' })).toEqual({ kind: 'answer', body: { count: 0 } });
  });

  it('during startup has the crash recorded, and the heal still succeeds', async () => {
    let starts = 0;
    const { cluster, pass, events } = create({
      count: 1,
      node: (environment, variant) => {
        if (++starts > 1) throw new Error('cannot read my own log');
        return toyNode(environment, variant);
      },
    });
    await pass(10 * ms);
    const active = await cluster.inject({ kind: 'kill', nodes: ['n1'] });
    expect(await active.heal()).toEqual({ took: true, how: 'n1: crashed during startup' });
    expect(events('n1')).toEqual(['started', 'killed', 'crashed']);
  });

  it('is restarted by the supervisor, unless a fault keeps it down', async () => {
    const { ask, cluster, pass, events } = create();
    await pass(20 * ms);
    expect(await cluster.restart(['n1', 'n2'])).toBeUndefined();
    await ask('n1', { verb: 'bomb', to: 'n2' });
    await pass(20 * ms);
    const down = await cluster.inject({ kind: 'kill', nodes: ['n2'] });
    expect(await cluster.restart(['n1', 'n2'])).toBeUndefined();
    await down.heal();
    await ask('n1', { verb: 'bomb', to: 'n2' });
    await pass(20 * ms);
    expect(await cluster.restart(['n1', 'n2'])).toEqual({
      took: true,
      how: 'n2: restarted after a crash, process 3 running',
    });
    expect(events('n2')).toEqual(['started', 'crashed', 'started', 'crashed', 'started']);
  });

  it('also crashes if its factory or inspect throws', async () => {
    const broken = create({
      node: () => {
        throw new TypeError('no');
      },
    });
    await broken.pass(10 * ms);
    expect(broken.events('n1')).toEqual(['crashed']);
    const uninspectable = create({
      node: (environment, variant) => ({
        ...toyNode(environment, variant),
        inspect: () => {
          throw new Error('inspect failed');
        },
      }),
    });
    await uninspectable.pass(10 * ms);
    expect(await uninspectable.cluster.inspect('n1')).toBeUndefined();
    expect(uninspectable.events('n1')).toEqual(['started', 'crashed']);
  });

  it('crashes if it mutates a message, sends invalid JSON or to an unknown node, replies twice, or is async', async () => {
    const badNodes: NodeFactory[] = [
      (environment, variant) => ({
        ...toyNode(environment, variant),
        onMessage: (_, body) => Object.assign(body as { type: string }, { type: 'changed' }),
      }),
      (environment, variant) => ({
        ...toyNode(environment, variant),
        start: () => environment.network.send('n1', { when: Number.NaN }),
      }),
      (environment, variant) => ({
        ...toyNode(environment, variant),
        start: () => environment.network.send('n9', null),
      }),
      (environment, variant) => ({
        ...toyNode(environment, variant),
        onRequest: (_, reply) => [reply(1), reply(2)],
      }),
    ];
    badNodes.push((environment, variant) => ({ ...toyNode(environment, variant), start: async () => {} }));
    const errors: string[] = [];
    for (const node of badNodes) {
      const { ask, pass, world } = create({ node });
      await pass(60 * ms);
      await ask('n1', { verb: 'read' });
      errors.push(String(world.crashes[0]?.error));
    }
    expect(errors[0]).toContain('TypeError: Cannot assign to read only property');
    expect(errors[1]).toBe('TypeError: a message contains NaN, which is not valid JSON');
    expect(errors[2]).toBe('Error: there is no node n9 to send to');
    expect(errors[3]).toBe('Error: a request was answered twice');
    expect(errors[4]).toContain('node code must be synchronous');
  });
});
