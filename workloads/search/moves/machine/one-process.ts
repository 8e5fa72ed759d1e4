/** One process of a node is paused until the node returns, or is killed. Its other processes go on. */

import { z } from 'zod';
import type { NodeProcess } from '#harness/core/faults/cluster';
import { exitGracePeriod } from '#harness/core/measure/deaths';
import type { JsonObject, NodeId } from '#harness/core/model/types';
import type { Swarm } from '../../draw/swarm.ts';
import type { MoveContext } from '../../play/state.ts';
import { type FieldsOf, type MachineFault, type MoveDefinition, nameField } from '../definition.ts';
import { killableNodes, type Need, replicas, tolerated } from '../needs.ts';
import { impair, targetsOf } from './impair.ts';

const fields = {
  /** Its name, as `ps` shows it. Default: any. */
  process: nameField.optional(),
  /** One whose parent runs the same program, such as a backend of PostgreSQL. Default: any other. */
  worker: z.literal(true).optional(),
};
type Move = FieldsOf<typeof fields>;

const severalProcesses: Need = {
  text: 'a node with several processes that have sockets',
  isMet: ({ processes }) => processes.length > 0,
};
const workerShare = 0.3;

function drawProcess({ abilities, random }: Swarm): MachineFault<Move> {
  const hitsWorker = abilities.processes.some(({ isWorker }) => isWorker) && random.chance(workerShare);
  return { fields: hitsWorker ? { worker: true } : {} };
}

export const pauseProcess: MoveDefinition<'pause-process', typeof fields> = {
  name: 'pause-process',
  about: 'one process of a node is paused',
  fields,
  needs: [replicas, severalProcesses],
  nemeses: ['pause-process'],
  onFailingMachine: drawProcess,
  reaches: 'any group',
  async play(context, move) {
    const [target] = targetsOf(context, 'pause');
    const chosen = target === undefined ? undefined : await choose(context, target, move);
    if (target === undefined || chosen === undefined) return;
    await impair(context, target, {
      nemesis: 'pause-process',
      options: optionsFor(chosen),
      begins: (name) => `${describe(chosen)} of ${name} is paused`,
      ends: (node) => `${describe(chosen)} of ${node} goes on`,
    });
  },
};

export const killProcess: MoveDefinition<'kill-process', typeof fields> = {
  name: 'kill-process',
  about: 'one process of a node is killed',
  fields,
  needs: [tolerated('killed-process'), killableNodes, severalProcesses],
  nemeses: ['kill-process'],
  onFailingMachine: drawProcess,
  reaches: 'any group',
  async play(context, move) {
    const [target] = targetsOf(context, 'kill');
    const chosen = target === undefined ? undefined : await choose(context, target, move);
    if (target === undefined || chosen === undefined) return;
    await impair(context, target, {
      nemesis: 'kill-process',
      options: optionsFor(chosen),
      exitsWithin: exitGracePeriod,
      begins: (name) => `${describe(chosen)} of ${name} is killed`,
      ends: (node) => `${node} is started if it has exited`,
    });
  },
};

async function choose({ search, random }: MoveContext, node: NodeId, move: Move): Promise<NodeProcess | undefined> {
  const all = (await search.cluster.processesOf?.(node)) ?? [];
  const matching = all.filter(
    ({ name, isWorker }) => isWorker === (move.worker ?? false) && name === (move.process ?? name),
  );
  return matching.length === 0 ? undefined : random.pick(matching);
}

const optionsFor = ({ name, isWorker }: NodeProcess): JsonObject => ({
  process: name,
  worker: isWorker ? 'yes' : 'no',
});

const describe = ({ name, isWorker }: NodeProcess): string => `${isWorker ? 'a worker' : 'the process'} \`${name}\``;
