/** What befalls disks, and the node that writes to them. */
import { expect } from 'vitest';
import type { ActiveFault, Capability, Cluster } from '../../harness/core/faults/cluster.ts';
import { type Check, feels, heal, isWell, look, ms, took } from './senses.ts';

export const ofDisks: Readonly<Partial<Record<Capability, Check>>> = {
  'disk-full': refusal({ kind: 'disk-full' }, /ENOSPC/),
  'disk-read-only': refusal({ kind: 'disk-read-only' }, /EROFS/),

  async 'disk-slow'(bench) {
    await feels(bench, 'n1');
    const active = await took(bench.cluster.spoilDisk(['n1'], { kind: 'disk-slow', by: 300 * ms }));
    await bench.pass(500);
    await look(bench, 'n1');
    expect((await feels(bench, 'n1', 2000)).syncMs).toBeGreaterThan(200);
    await heal(active);
    await bench.pass(1000);
    await look(bench, 'n1');
    expect((await feels(bench, 'n1')).syncMs).toBeLessThan(200);
  },

  async 'disk-error'(bench) {
    const active = await took(bench.cluster.spoilDisk(['n1'], { kind: 'disk-error', share: 0.5 }));
    expect((await feels(bench, 'n1')).failedSyncs).toBeGreaterThan(5);
    await heal(active);
    await bench.pass(200);
    const well = await feels(bench, 'n1');
    expect([well.failedSyncs, well.syncs > 5]).toEqual([0, true]);
  },

  async 'disk-ignores-sync'(bench) {
    const { cluster } = bench;
    const ignoring = await took(cluster.inject({ kind: 'disk-ignores-sync', nodes: ['n1'], share: 1 }));
    const { syncs, failedSyncs } = await feels(bench, 'n1');
    expect([failedSyncs, syncs > 10]).toEqual([0, true]);
    const last = await look(bench, 'n1');
    // Only a power failure shows what was never on the disk.
    await heal(await took(cluster.inject({ kind: 'power', nodes: ['n1'] })));
    await heal(ignoring);
    const { found, damaged } = await look(bench, 'n1');
    expect(damaged > 0 || found < last.found + last.syncs).toBe(true);
    await isWell(bench);
  },

  async 'disk-rot'(bench) {
    await bench.pass(500);
    const flipped = await took(bench.cluster.rot(['n1'], { kind: 'bit-flip', bits: 3 }));
    expect(await bench.cluster.inspect('n1')).toBeUndefined();
    await heal(flipped);
    const after = await look(bench, 'n1');
    expect(after.damaged).toBeGreaterThan(0);
    await bench.pass(500);
    const found = await look(bench, 'n1');
    const shortened = await took(bench.cluster.rot(['n1'], { kind: 'truncate', bytes: 640 }));
    await heal(shortened);
    const short = await look(bench, 'n1');
    expect(short.found).toBeLessThan(found.found + found.syncs - 5);
  },

  async 'crash-point'(bench) {
    const before = await look(bench, 'n1');
    // It writes and syncs in turn, from a record that it has begun with.
    const trap = await bench.cluster.trap(['n1'], { operation: 5, moment: 'midway', kinds: ['append'], by: 'kill' });
    await bench.pass(500);
    const active = await took(trap.sprung);
    expect(await bench.cluster.inspect('n1')).toBeUndefined();
    await heal(active);
    const after = await look(bench, 'n1');
    expect(after.torn).toBeGreaterThan(0);
    expect(after.found - before.found - before.syncs).toBeOneOf([4, 5]);
    await isWell(bench);
  },

  async 'torn-write'(bench) {
    const before = await look(bench, 'n1');
    const pending = bench.cluster.tearWrite('n1');
    await bench.pass(200);
    const active = await took(pending as Promise<ActiveFault>);
    expect(active.evidence.how).toMatch(/of a write to \S*log \d+ of \d+ bytes are there/);
    expect(await bench.cluster.inspect('n1')).toBeUndefined();
    await heal(active);
    const after = await look(bench, 'n1');
    expect(after.torn).toBeGreaterThan(0);
    // What was synced is there and sound.
    expect(after.found).toBeGreaterThanOrEqual(before.found + before.syncs);
    expect(after.damaged).toBe(before.damaged);
    await isWell(bench);
  },
};

function refusal(fault: Parameters<Cluster['spoilDisk']>[1], message: RegExp): Check {
  return async (bench) => {
    const active = await took(bench.cluster.spoilDisk(['n1'], fault));
    const refused = await feels(bench, 'n1');
    expect(refused.refusedWrites).toBeGreaterThan(5);
    expect(refused.refusal).toMatch(message);
    expect((await feels(bench, 'n2')).refusedWrites).toBe(0);
    await heal(active);
    await bench.pass(200);
    const well = await feels(bench, 'n1');
    expect([well.refusedWrites, well.syncs > 5]).toEqual([0, true]);
  };
}
