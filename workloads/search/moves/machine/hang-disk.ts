/** A node's syncs do not end until it returns. */

import { sumBy } from 'es-toolkit';
import type { Fault } from '#harness/core/model/types';
import type { MoveContext } from '../../play/state.ts';
import type { MoveDefinition } from '../definition.ts';
import { ledReplicas, worldWith } from '../needs.ts';
import { impair, targetsOf } from './impair.ts';

export const hangDisk: MoveDefinition<'hang-disk'> = {
  name: 'hang-disk',
  about: "a node's syncs hang",
  fields: {},
  needs: [ledReplicas, worldWith('disk-slow', 'a `dataFolder`')],
  nemeses: ['disk-slow'],
  inMixedFaults: { weight: 1, draw: (_, role) => ({ role, fields: {} }) },
  goal: { rounds: 'hanging disks' },
  effect: {
    name: 'held syncs',
    countIn: countHeldSyncs,
    lackAt: (place) =>
      `the hanging disk on ${place} held no sync: give its round a \`rate\`. In a simulated Node.js program, \`fsyncSync\` does not hang`,
  },
  reaches: 'any group',
  play,
};

async function play(context: MoveContext): Promise<void> {
  const [target] = targetsOf(context, 'pause');
  if (target === undefined) return;
  await impair(context, target, {
    nemesis: 'disk-slow',
    options: { hangs: 'yes', byMs: 1 },
    begins: (name) => `the disk of ${name} hangs`,
    ends: (node) => `the disk of ${node} goes on`,
  });
}

function countHeldSyncs(faults: readonly Fault[]): number {
  return sumBy(
    faults.filter(({ nemesis }) => nemesis === 'disk-slow').flatMap(({ healed }) => healed),
    ({ affected = 0 }) => affected,
  );
}
