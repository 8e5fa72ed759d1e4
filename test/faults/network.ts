/** What befalls the packets between nodes, and those of clients. */
import { expect } from 'vitest';
import type { Capability } from '../../harness/core/faults/cluster.ts';
import type { NodeId } from '../../harness/core/model/types.ts';
import { type Check, feels, heal, hears, inContainers, isWell, look, ms, took } from './senses.ts';

export const ofNetwork: Readonly<Partial<Record<Capability, Check>>> = {
  async cut(bench) {
    const active = await took(bench.cluster.cut(fromFirst));
    await bench.pass(200);
    expect((await hears(bench, 'n1', 'n2')).count).toBe(0);
    // In containers the other direction dies too: TCP hears no acknowledgement. Others go on.
    const other = inContainers(bench) ? 'n3' : 'n1';
    expect((await hears(bench, 'n2', other)).count).toBeGreaterThan(20);
    expect((await bench.ask('n1', 'hello', 2000 * ms)).kind).toBe('answer');
    await heal(active);
    await bench.pass(500);
    await isWell(bench);
  },

  async hold(bench) {
    const before = await look(bench, 'n2');
    const active = await took(bench.cluster.hold(fromFirst));
    await bench.pass(200);
    const held = await hears(bench, 'n1', 'n2');
    expect(held.count).toBe(0);
    const waiting = { of: 'n1', until: (await look(bench, 'n1')).sent };
    const heard = await bench.ask('n2', waiting, 2000 * ms);
    const healed = await active.heal();
    expect(healed).toMatchObject({ took: true });
    if (inContainers(bench)) {
      // TCP has no more on its way than the first ten segments, and a node's link gives up after a second of silence and
      // drops the rest; those ten come.
      expect(healed.how).toMatch(/^[1-9]\d* packets that had waited went on/);
      await expect.poll(() => bench.ask('n2', waiting, 2000 * ms)).not.toEqual(heard);
      await bench.pass(500);
      await isWell(bench);
      return;
    }
    await bench.pass(500);
    const after = await look(bench, 'n2');
    const sent = (await look(bench, 'n1')).sent;
    // Nothing is lost: what waited comes too.
    expect(after.heard.n1?.count ?? 0).toBeGreaterThan((before.heard.n1?.count ?? 0) + held.sent);
    expect(after.heard.n1?.count ?? 0).toBeGreaterThan(sent * 0.9);
    await isWell(bench);
  },

  async reset(bench) {
    const waiting = bench.ask('n1', 'wait', 20_000 * ms);
    await bench.pass(200);
    const active = await took(bench.cluster.reset(['n1']));
    await bench.pass(200);
    expect((await waiting).kind).toBe('lost');
    await heal(active);
    expect((await bench.ask('n1', 'hello', 2000 * ms)).kind).toBe('answer');
    await bench.pass(500);
    await isWell(bench);
  },

  async slow(bench) {
    await feels(bench, 'n1');
    const active = await took(bench.cluster.disturb(['n1'], { kind: 'slow', mean: 100 * ms, jitter: 20 * ms }));
    await bench.pass(300);
    expect((await feels(bench, 'n1')).roundTripMs).toBeGreaterThan(75);
    await heal(active);
    await bench.pass(500);
    await look(bench, 'n1');
    expect((await feels(bench, 'n1')).roundTripMs).toBeLessThan(75);
  },

  async loss(bench) {
    const steady = await feels(bench, 'n1');
    // In containers TCP repeats what was lost, and half of it in no time: it takes more loss for a node to feel it.
    const share = inContainers(bench) ? 0.8 : 0.5;
    const active = await took(bench.cluster.disturb(['n1'], { kind: 'loss', share }));
    await bench.pass(100);
    const lossy = await hears(bench, 'n1', 'n2');
    const { roundTripMs } = await feels(bench, 'n1');
    if (inContainers(bench)) expect(roundTripMs ?? 1000).toBeGreaterThan(2 * (steady.roundTripMs ?? 0) + 3);
    else expect(lossy.count).toBeLessThan(lossy.sent * 0.8);
    expect((await hears(bench, 'n2', 'n3')).count).toBeGreaterThan(20);
    await heal(active);
    await bench.pass(3000);
    await isWell(bench);
  },

  async duplication(bench) {
    const active = await took(bench.cluster.disturb(['n1'], { kind: 'duplication', share: 0.5 }));
    const doubled = await hears(bench, 'n1', 'n2');
    // In containers packets come twice, and TCP hands each message out once: the evidence counts packets.
    if (inContainers(bench)) expect(active.evidence.how).toMatch(/n1: [1-9]\d* of \d+ datagrams came twice/);
    else expect(doubled.twice).toBeGreaterThan(doubled.count * 0.2);
    expect(doubled.count).toBeGreaterThan(20);
    await heal(active);
    await bench.pass(200);
    await isWell(bench);
  },

  async reordering(bench) {
    const active = await took(bench.cluster.disturb(['n1'], { kind: 'reordering', share: 0.3, by: 50 * ms }));
    const shuffled = await hears(bench, 'n1', 'n2');
    // The same: packets overtake each other, and TCP puts the messages in order again.
    if (inContainers(bench)) expect(active.evidence.how).toMatch(/n1: [1-9]\d* of \d+ datagrams were overtaken/);
    else expect(shuffled.late).toBeGreaterThan(shuffled.count * 0.1);
    expect(shuffled.count).toBeGreaterThan(20);
    await heal(active);
    await bench.pass(500);
    expect((await hears(bench, 'n1', 'n2')).late).toBe(0);
    await isWell(bench);
  },

  async bandwidth(bench) {
    const active = await took(bench.cluster.disturb(['n1'], { kind: 'bandwidth', bytesPerSecond: 5000 }));
    await bench.pass(1000);
    const narrow = await hears(bench, 'n1', 'n2');
    expect(narrow.count).toBeLessThan(narrow.sent * 0.5);
    await heal(active);
    // The simulator's pipe keeps all that it cannot carry; that of containers a second's worth.
    await bench.pass(inContainers(bench) ? 2000 : 15_000);
    await isWell(bench);
  },

  async corruption(bench) {
    const active = await took(bench.cluster.disturb(['n1'], { kind: 'corruption', share: 0.5 }));
    expect((await hears(bench, 'n1', 'n2')).altered).toBeGreaterThan(10);
    await heal(active);
    await bench.pass(200);
    expect((await hears(bench, 'n1', 'n2')).altered).toBe(0);
  },
};

/** All that `n1` sends, as a grudge. */
const fromFirst = new Map<NodeId, readonly NodeId[]>([
  ['n2', ['n1']],
  ['n3', ['n1']],
]);
