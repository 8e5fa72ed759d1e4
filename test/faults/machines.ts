/** What a node has of its machine, and may have too little of: the right time, processor, memory, connections, open files. */
import { expect } from 'vitest';
import type { Capability } from '../../harness/core/faults/cluster.ts';
import { mostConnections } from '../../harness/core/model/node.ts';
import { type Check, feels, heal, inContainers, isWell, look, ms, took } from './senses.ts';

export const ofMachines: Readonly<Partial<Record<Capability, Check>>> = {
  async clock(bench) {
    const steady = await feels(bench, 'n1');
    expect(Math.abs(steady.wallMs - steady.monotonicMs)).toBeLessThan(100);
    const before = await look(bench, 'n1');
    const active = await took(bench.cluster.bendClock('n1', 3_600_000 * ms));
    const bent = await look(bench, 'n1');
    expect(bent.wallMs - before.wallMs).toBeGreaterThan(3_599_000);
    expect(bent.monotonicMs - before.monotonicMs).toBeLessThan(60_000);
    await heal(active);
    const after = await look(bench, 'n1');
    expect(after.wallMs - before.wallMs).toBeLessThan(60_000);
  },

  async drift(bench) {
    const active = await took(bench.cluster.driftClock('n1', 200_000));
    const fast = await feels(bench, 'n1', 2000);
    expect(fast.wallMs / fast.monotonicMs).toBeGreaterThan(1.1);
    expect(fast.wallMs / fast.monotonicMs).toBeLessThan(1.3);
    await heal(active);
    const steady = await feels(bench, 'n1');
    expect(steady.wallMs / steady.monotonicMs).toBeLessThan(1.05);
  },

  async cpu(bench) {
    const before = await feels(bench, 'n1');
    const active = await took(bench.cluster.limit(['n1'], { kind: 'cpu', share: 0.02 }));
    await bench.pass(300);
    const starved = await feels(bench, 'n1');
    // As many a second as before, or next to it, would mean that nothing is limited.
    expect(starved.ticks / starved.monotonicMs).toBeLessThan((0.6 * before.ticks) / before.monotonicMs);
    await heal(active);
    await bench.pass(500);
    const after = await feels(bench, 'n1');
    expect(after.ticks / after.monotonicMs).toBeGreaterThan((0.6 * before.ticks) / before.monotonicMs);
  },

  async memory(bench) {
    const active = await took(bench.cluster.limit(['n1'], { kind: 'memory', bytes: 128 * 2 ** 20 }));
    expect((await bench.ask('n1', 'grow', 5000 * ms)).kind).toBe('lost');
    // It has died of it.
    expect(await bench.cluster.inspect('n1')).toBeUndefined();
    await heal(active);
    await heal(await took(bench.cluster.kill(['n1'])));
    expect((await bench.ask('n1', 'grow', 5000 * ms)).kind).toBe('answer');
  },

  async connections(bench) {
    const waiting = bench.ask('n1', 'hello', 2000 * ms);
    expect((await waiting).kind).toBe('answer');
    const active = await took(bench.cluster.occupy(['n1'], mostConnections + 50));
    // Those who have a connection keep it, in containers; who needs a new one is turned away.
    const crowded = await Promise.all(Array.from({ length: 30 }, () => bench.ask('n1', 'hello', 2000 * ms)));
    const turnedAway = crowded.filter(({ kind }) => kind !== 'answer').length;
    expect(turnedAway).toBeGreaterThan(inContainers(bench) ? 15 : 29);
    // It is well, and hears the other nodes; and they serve.
    expect((await bench.ask('n2', 'hello', 2000 * ms)).kind).toBe('answer');
    await isWell(bench, 'n2', 'n3');
    await heal(active);
    const after = await Promise.all(Array.from({ length: 30 }, () => bench.ask('n1', 'hello', 2000 * ms)));
    expect(after.filter(({ kind }) => kind !== 'answer')).toEqual([]);
    await isWell(bench);
  },

  async files(bench) {
    await look(bench, 'n1');
    const active = await took(bench.cluster.limit(['n1'], { kind: 'files', count: 4 }));
    const refused = await feels(bench, 'n1');
    expect(refused.refusedWrites).toBeGreaterThan(5);
    expect(refused.refusal).toMatch(/EMFILE/);
    await heal(active);
    await bench.pass(200);
    const well = await feels(bench, 'n1');
    expect([well.refusedWrites, well.syncs > 5]).toEqual([0, true]);
  },
};
