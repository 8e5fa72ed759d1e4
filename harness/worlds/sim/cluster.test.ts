import { describe, expect, it } from 'vitest';
import { createToyWorld, toyNode } from './toy.fixture.ts';

const ms = 1_000_000;

const create = (options = {}) => {
  const toyWorld = createToyWorld(options);
  return { ...toyWorld, cluster: toyWorld.world.cluster };
};

describe('the cluster', () => {
  it('lists its capabilities, and a reason for each missing one', async () => {
    const { cluster } = create();
    expect(cluster.can.has('control')).toBe(true);
    expect([...cluster.cannot.keys()].sort()).toEqual([
      'cpu',
      'dns',
      'files',
      'kill-process',
      'lost-answers',
      'membership',
      'memory',
      'pause-process',
      'segment-reset',
      'stall',
      'upgrade',
    ]);
    const withoutControl = create({
      node: (environment: Parameters<typeof toyNode>[0], variant: Parameters<typeof toyNode>[1]) => {
        const { control: _, ...rest } = toyNode(environment, variant);
        return rest;
      },
    });
    expect(withoutControl.cluster.can.has('control')).toBe(false);
    expect(withoutControl.cluster.cannot.get('control')).toBe('no node of toy accepts operator commands');
  });

  it('reports the state, metrics and leadership of a node', async () => {
    const { cluster, ask, pass } = create();
    expect(await cluster.inspect('n1')).toBeUndefined();
    await pass(10 * ms);
    await ask('n1', { verb: 'add' });
    await ask('n1', { verb: 'add' });
    expect(await cluster.inspect('n1')).toMatchObject({
      state: { count: 2 },
      metrics: { increments: 2 },
      leads: { term: 1 },
    });
    expect((await cluster.inspect('n2'))?.leads).toBeUndefined();
  });

  it('returns a copy of the inspected state', async () => {
    const members = ['n1'];
    const { cluster, pass } = create({
      node: (environment: Parameters<typeof toyNode>[0], variant: Parameters<typeof toyNode>[1]) => ({
        ...toyNode(environment, variant),
        inspect: () => ({ members, leads: false }),
      }),
    });
    await pass(10 * ms);
    const before = await cluster.inspect('n1');
    members.push('n2');
    expect(before?.state).toEqual({ members: ['n1'], leads: false });
  });

  it('rejects a fault on an unknown node', async () => {
    const { cluster } = create();
    await expect(cluster.inject({ kind: 'kill', nodes: ['n7'] })).rejects.toThrow('there is no node n7 among n1 n2 n3');
  });
});

describe('evidence', () => {
  it('of a cut names every link, and healing counts the restored ones', async () => {
    const { cluster } = create();
    const cut = await cluster.inject({
      kind: 'cut',
      grudge: new Map([
        ['n1', ['n2', 'n3']],
        ['n2', ['n1']],
      ]),
    });
    expect(cut.evidence).toEqual({ took: true, how: '3 of 3 links cut: n2 ↛ n1, n3 ↛ n1, n1 ↛ n2' });
    const other = await cluster.inject({ kind: 'cut', grudge: new Map([['n1', ['n2']]]) });
    expect((await cut.heal()).how).toBe('2 of 3 links restored; 1 still cut by another fault');
    expect((await cut.heal()).how).toBe('2 of 3 links restored; 1 still cut by another fault');
    expect((await other.heal()).how).toBe('1 of 1 links restored');
  });

  it('of a fault without links or nodes is that it had no effect', async () => {
    const { cluster } = create();
    expect((await cluster.inject({ kind: 'cut', grudge: new Map([['n1', []]]) })).evidence.took).toBe(false);
    expect((await cluster.inject({ kind: 'kill', nodes: [] })).evidence).toMatchObject({
      took: false,
      nothingToDo: true,
    });
  });

  it('of a cut matches the traffic, which stops and resumes', async () => {
    const { cluster, pass, lines } = create({ messages: true });
    await pass(50 * ms);
    const cut = await cluster.inject({ kind: 'cut', grudge: new Map([['n1', ['n2']]]) });
    lines.length = 0;
    await pass(100 * ms);
    await cut.heal();
    const count = (from: string, to: string, field: string): number =>
      lines.filter((line) => line.includes(`"from":"${from}","to":"${to}"`) && line.includes(field)).length;
    expect(count('n2', 'n1', '"lost":"cut"')).toBeGreaterThan(3);
    expect(count('n2', 'n1', 'receivedAt')).toBe(0);
    expect(count('n1', 'n2', 'receivedAt')).toBeGreaterThan(3);
    lines.length = 0;
    await pass(100 * ms);
    expect(count('n2', 'n1', 'receivedAt')).toBeGreaterThan(3);
  });

  it('of overlapping clock shifts shows that they add up and are healed independently', async () => {
    const { cluster } = create({ clock: { offset: 0, driftPpm: 0 } });
    const ahead = await cluster.inject({ kind: 'clock', node: 'n1', offset: 5000 * ms });
    const behind = await cluster.inject({ kind: 'clock', node: 'n1', offset: -8000 * ms });
    expect(ahead.evidence).toEqual({ took: true, how: 'n1: wall clock error changed from 0 ms to 5 s' });
    expect(behind.evidence.how).toBe('n1: wall clock error changed from 5 s to -3 s');
    expect((await ahead.heal()).how).toBe('n1: wall clock error changed from -3 s to -8 s');
    expect((await behind.heal()).how).toBe('n1: wall clock error changed from -8 s to 0 ms');
  });

  it("of a command is the node's reply, and healing sends the undo command", async () => {
    const { cluster, ask, pass } = create();
    const early = await cluster.inject({
      kind: 'control',
      node: 'n1',
      command: { failing: true },
      undo: { failing: false },
    });
    expect(early.evidence).toMatchObject({ took: false, how: 'n1 is down and cannot accept commands' });
    await pass(10 * ms);
    const active = await cluster.inject({
      kind: 'control',
      node: 'n1',
      command: { failing: true },
      undo: { failing: false },
    });
    expect(active.evidence.how).toBe('n1 received {"failing":true} and replied {"failing":true}');
    expect(await ask('n1', { verb: 'read' }, 100 * ms)).toEqual({ kind: 'lost', reason: 'timeout' });
    expect((await active.heal()).took).toBe(true);
    expect(await ask('n1', { verb: 'read' }, 100 * ms)).toMatchObject({ kind: 'answer' });
  });

  it('of an undo shows that it is dropped for a dead process and queued for a paused one', async () => {
    const { cluster, ask, pass } = create();
    await pass(10 * ms);
    const first = await cluster.inject({
      kind: 'control',
      node: 'n1',
      command: { failing: true },
      undo: { failing: false },
    });
    await (await cluster.inject({ kind: 'kill', nodes: ['n1'] })).heal();
    expect((await first.heal()).how).toContain('nothing to undo');
    await pass(1);
    const second = await cluster.inject({
      kind: 'control',
      node: 'n1',
      command: { failing: true },
      undo: { failing: false },
    });
    const paused = await cluster.inject({ kind: 'pause', nodes: ['n1'] });
    expect((await second.heal()).how).toBe('n1 is paused; {"failing":false} is queued');
    await paused.heal();
    expect(await ask('n1', { verb: 'read' }, 100 * ms)).toMatchObject({ kind: 'answer' });
  });

  it('of a command stays true if the node stalls before it reaches an earlier, queued undo', async () => {
    for (let seed = 1; seed <= 30; seed++) {
      const { cluster, ask, pass } = create({ seed, stalls: true });
      await pass(10 * ms);
      const fail = () =>
        cluster.inject({ kind: 'control', node: 'n1', command: { failing: true }, undo: { failing: false } });
      const first = await fail();
      const paused = await cluster.inject({ kind: 'pause', nodes: ['n1'] });
      await pass(1000 * ms);
      await first.heal();
      await paused.heal();
      expect((await fail()).evidence.took).toBe(true);
      expect(await ask('n1', { verb: 'read' }, 500 * ms)).toEqual({ kind: 'lost', reason: 'timeout' });
    }
  });
});
