import { expect, it } from 'vitest';
import { seconds } from '#harness/core/model/define';
import type { Promises } from '../options.ts';
import type { ReplicaSet } from '../scenarios/replica-set.ts';
import { createOverlaps } from './overlaps.ts';

/** n1 is the primary, and s1 decides on failovers. */
function overlapsWith(promises: Partial<Promises>) {
  const notes: unknown[] = [];
  const set = {
    promises: { failoverWithin: seconds(5), ...promises },
    has: () => false,
    members: ['n1', 'n2', 'n3'],
    gateways: [],
    cluster: { nodes: ['n1', 'n2', 'n3', 's1'] },
    note: (_: string, data: unknown) => notes.push(data),
    tryInject: async () => undefined,
    every: () => async () => {},
  } as unknown as ReplicaSet;
  const overlaps = createOverlaps(set, { primary: 'n1', former: undefined, isHeld: false, inFlight: 0 });
  const allowed = (nemesis: string, isAlone = true) =>
    ['n1', 'n2', 's1'].filter((node) => overlaps.allows(node, nemesis, isAlone));
  return { ...overlaps, inject: overlaps.controls.tryInject, allowed, notes };
}

it('spares a primary that would be replaced and could not rejoin', () => {
  expect(overlapsWith({ toleratesRestart: true }).allowed('partition')).toEqual(['n2']);
});

it('without `survives`, lets no failover meet a replica that has crashed', async () => {
  const { inject, allowed, reset, notes } = overlapsWith({ rejoins: true });
  expect([allowed('partition'), allowed('kill')]).toEqual([['n1', 'n2', 's1'], ['n2']]);
  await inject('kill', { target: 'n2' });
  expect([allowed('partition'), notes]).toEqual([['n2'], []]);
  reset();
  await inject('partition', { between: ['n2', 's1'] });
  expect([allowed('partition'), allowed('kill')]).toEqual([['n1', 'n2', 's1'], []]);
  reset();
  expect(notes).toEqual([true, false]);
});

it('with `toleratesRestart`, crashes the primary only alone', async () => {
  const { inject, allowed } = overlapsWith({ rejoins: true, toleratesRestart: true });
  expect([allowed('kill'), allowed('kill', false)]).toEqual([['n1', 'n2'], ['n2']]);
  await inject('pause', { target: 's1' });
  expect(allowed('kill')).toEqual([]);
});

it('with `survives`, crashes any node at any time', async () => {
  const { inject, allowed } = overlapsWith({ rejoins: true, survives: 'kill' });
  await inject('kill', { target: 'n2' });
  await inject('pause', { target: 'n1' });
  expect(allowed('kill', false)).toEqual(['n1', 'n2', 's1']);
});
