import { expect, test } from 'vitest';
import type { FaultSpec } from './cluster.ts';
import { methodsOf } from './cluster-methods.ts';

test('each deprecated Cluster method injects the equivalent fault', async () => {
  const injected: FaultSpec[] = [];
  const evidence = { took: true, how: 'mock' };
  const active = { evidence, heal: async () => evidence };
  const cluster = methodsOf(async (fault) => {
    injected.push(fault);
    return active;
  });
  const [node, nodes, grudge] = ['n1', ['n1', 'n2'], new Map([['n1', ['n2']]])];
  const corruption = { kind: 'truncate', bytes: 4 } as const;
  const calls = [
    [cluster.cut(grudge), { kind: 'cut', grudge }],
    [cluster.hold(grudge), { kind: 'hold', grudge }],
    [cluster.disturb(nodes, { kind: 'loss', share: 0.5 }), { kind: 'loss', share: 0.5, nodes }],
    [cluster.reset(nodes), { kind: 'reset', nodes }],
    [cluster.kill(nodes), { kind: 'kill', nodes }],
    [cluster.stop(nodes), { kind: 'stop', nodes }],
    [cluster.wipe(nodes), { kind: 'wipe', nodes }],
    [cluster.powerCut(nodes), { kind: 'power', nodes }],
    [cluster.pause(nodes), { kind: 'pause', nodes }],
    [cluster.bendClock(node, 5), { kind: 'clock', node, offset: 5 }],
    [cluster.driftClock(node, 6), { kind: 'drift', node, ppm: 6 }],
    [cluster.spoilDisk(nodes, { kind: 'disk-full' }), { kind: 'disk-full', nodes }],
    [cluster.rot(nodes, corruption), { kind: 'disk-rot', nodes, corruption }],
    [cluster.limit(nodes, { kind: 'files', count: 8 }), { kind: 'files', count: 8, nodes }],
    [cluster.occupy(nodes, 9), { kind: 'connections', nodes, count: 9 }],
    [cluster.control(node, { on: 1 }, { on: 0 }), { kind: 'control', node, command: { on: 1 }, undo: { on: 0 } }],
  ] as const;
  expect(injected).toEqual(calls.map(([, fault]) => fault));
  for (const [result] of calls) expect(await result).toBe(active);
});
