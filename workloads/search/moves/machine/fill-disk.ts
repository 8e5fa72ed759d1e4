/** A node's disk is full until it returns. */

import { exitGracePeriod } from '#harness/core/measure/deaths';
import type { MoveContext } from '../../play/state.ts';
import type { MoveDefinition } from '../definition.ts';
import { killableNodes, tolerated, worldWith } from '../needs.ts';
import { impair, targetsOf } from './impair.ts';

export const fillDisk: MoveDefinition<'fill-disk'> = {
  name: 'fill-disk',
  about: "a node's disk is full",
  fields: {},
  needs: [tolerated('full-disk'), killableNodes, worldWith('disk-full', 'a `dataFolder`')],
  nemeses: ['disk-full'],
  onFailingMachine: () => ({ fields: {} }),
  reaches: 'any group',
  play,
};

async function play(context: MoveContext): Promise<void> {
  for (const target of targetsOf(context, 'kill')) {
    await impair(context, target, {
      nemesis: 'disk-full',
      exitsWithin: exitGracePeriod,
      begins: (name) => `the disk of ${name} is full`,
      ends: (node) => `the disk of ${node} has room again`,
    });
  }
}
