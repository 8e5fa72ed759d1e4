import { expect, it } from 'vitest';
import type { Disruption } from '../disruptions.ts';
import { fakeGroup } from '../group.fixture.ts';
import { dutyOf } from './duty.ts';

const outage = (node: string, nemesis = 'partition'): Omit<Disruption, 'heal'> => ({
  kind: 'outage',
  nemesis,
  nodes: [node],
});

it.each([
  ['must-serve', [outage('n1')], undefined],
  ['minority', [outage('n1'), outage('n2')], undefined],
  ['unpromised', [outage('n1')], 'n2'],
  ['broken-links', [outage('n1', 'drip')], undefined],
  ['broken-links', [{ ...outage('n1'), kind: 'links' as const }], undefined],
])('is %s under %j, with the removal of %s in doubt', (kind, disruptions, doubted) => {
  const { round } = fakeGroup();
  for (const one of disruptions) round.disruptions.add({ ...one, async heal() {} });
  if (doubted !== undefined) round.removals.push({ node: doubted, isCertain: false });
  expect(dutyOf(round).kind).toBe(kind);
});

it.each([
  ['n1', 'broken-links'],
  ['n2', 'must-serve'],
])('while n1 leads and the disk of %s hangs, it is %s', (node, kind) => {
  const { round } = fakeGroup();
  round.disruptions.add({ ...outage(node, 'disk-slow'), async heal() {} });
  expect(dutyOf(round).kind).toBe(kind);
});
