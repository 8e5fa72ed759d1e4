/** What befalls processes: they die, stand still, are told something, or leave the cluster. */
import { expect } from 'vitest';
import type { ActiveFault, Capability, Cluster } from '../../harness/core/faults/cluster.ts';
import { type Check, heal, hears, isWell, look, ms, took, window } from './senses.ts';

export const ofProcesses: Readonly<Partial<Record<Capability, Check>>> = {
  kill: comesBack((cluster) => cluster.kill(['n1']), 'kept'),
  stop: comesBack((cluster) => cluster.stop(['n1']), 'kept'),
  wipe: comesBack((cluster) => cluster.wipe(['n1']), 'gone'),
  power: comesBack((cluster) => cluster.powerCut(['n1']), 'kept'),

  async pause(bench) {
    const active = await took(bench.cluster.pause(['n1']));
    expect((await hears(bench, 'n2', 'n3')).count).toBeGreaterThan(20);
    expect((await bench.ask('n1', 'hello', 200 * ms)).kind).toBe('lost');
    await heal(active);
    expect(await bench.ask('n1', 'hello', 2000 * ms)).toEqual({ kind: 'answer', body: 'hello' });
    await isWell(bench);
  },

  async control(bench) {
    const active = await took(bench.cluster.control('n1', { go: true }, { go: false }));
    await heal(active);
  },

  async membership(bench) {
    const { administration } = bench.cluster;
    // It takes the cluster's consent, and so time.
    const leaving = administration?.move('n3', 'leave', () => false);
    await bench.pass(1000);
    const active = await took(leaving as Promise<ActiveFault>);
    expect(administration?.members()).toEqual(['n1', 'n2']);
    expect((await hears(bench, 'n1', 'n3')).count).toBe(0);
    await isWell(bench);
    const healing = heal(active);
    await bench.pass(1000);
    await healing;
    await isWell(bench, 'n1', 'n3');
  },
};

/** A process that is gone and back: it answers, was started anew, and its records are as many as they should be. */
function comesBack(context: (cluster: Cluster) => Promise<ActiveFault>, data: 'kept' | 'gone'): Check {
  return async (bench) => {
    await bench.pass(300);
    const before = await look(bench, 'n1');
    const active = await took(context(bench.cluster));
    expect(await bench.cluster.inspect('n1')).toBeUndefined();
    expect((await bench.ask('n1', 'hello', 300 * ms)).kind).not.toBe('answer');
    const deaf = await look(bench, 'n2');
    await bench.pass(window);
    expect((await look(bench, 'n2')).heard.n1?.count ?? 0).toBe(deaf.heard.n1?.count ?? 0);
    await heal(active);
    const after = await look(bench, 'n1');
    if (data === 'gone') expect(after.found).toBe(0);
    else expect(after.found).toBeGreaterThanOrEqual(before.found + before.syncs);
    expect(after.damaged).toBe(0);
    await isWell(bench);
  };
}
