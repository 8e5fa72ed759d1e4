import { expect, test } from 'vitest';
import { currentRevision } from '../../../core/model/revision.ts';
import { capabilitiesOf } from './capabilities.ts';
import type { ClusterParts } from './injector.ts';

test.each([
  [2, false],
  [currentRevision, true],
])('a service that runs by revision %i has crash points: %s', (revision, expected) => {
  const parts = {
    target: { system: {} },
    abilities: { 'crash-point': { means: 'a tracer' } },
    resources: {},
    disks: true,
    recorder: { header: { revision } },
  };
  expect(capabilitiesOf(parts as ClusterParts).can.has('crash-point')).toBe(expected);
});
