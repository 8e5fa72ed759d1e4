/** A node's name lookups fail or take long until it returns. */

import { dnsGracePeriod, exitGracePeriod } from '#harness/core/measure/deaths';
import { formatDuration } from '#harness/core/measure/format';
import { milliseconds } from '#harness/core/model/define';
import type { NodeId } from '#harness/core/model/types';
import type { Swarm } from '../../draw/swarm.ts';
import type { MoveContext } from '../../play/state.ts';
import { type FieldsOf, type MachineFault, type MoveDefinition, millisecondsField } from '../definition.ts';
import { killableNodes, replicas, tolerated, worldWith } from '../needs.ts';
import { endDisruptions, takeAway } from '../parts/outages.ts';
import { impair, targetsOf } from './impair.ts';

const fields = {
  /** Each answer takes this long. Default: each lookup fails at once. */
  byMs: millisecondsField.min(1).optional(),
};
type Move = FieldsOf<typeof fields>;

const withNameServer = worldWith('dns', 'a world that can break name lookups');
/** The resolver of glibc asks twice, and waits 5 s each time. */
const resolverTimeoutMs = 10_000;

/** A lookup fails at once, is slow, or times out. The fault lasts for a few lookups. */
function draw({ random }: Swarm): MachineFault<Move> {
  if (random.chance(1 / 3)) return { fields: {} };
  const byMs = random.pick([1000, 3000, 2 * resolverTimeoutMs, 2 * resolverTimeoutMs]);
  return { fields: { byMs }, lastsMs: Math.round((1 + 3 * random.unit()) * Math.min(byMs, resolverTimeoutMs)) };
}

const effectOf = ({ byMs }: Move): string =>
  byMs === undefined ? 'fail' : `take ${formatDuration(milliseconds(byMs))}`;

const ends = (node: NodeId): string => `names resolve at ${node} again`;

export const breakDns: MoveDefinition<'break-dns', typeof fields> = {
  name: 'break-dns',
  about: "a node's name lookups fail or are slow",
  fields,
  needs: [replicas, withNameServer],
  nemeses: ['dns'],
  onFailingMachine: draw,
  reaches: 'any group',
  play: breakLookups,
};

async function breakLookups(context: MoveContext, move: Move): Promise<void> {
  for (const target of targetsOf(context, 'pause')) {
    await impair(context, target, {
      nemesis: 'dns',
      kind: 'links',
      options: move.byMs === undefined ? {} : { byMs: move.byMs },
      exitsWithin: exitGracePeriod,
      begins: (name) => `the name lookups of ${name} ${effectOf(move)}`,
      ends,
    });
  }
}

/** The node starts before the name server works for it, as a new pod may. */
export const lateDns: MoveDefinition<'late-dns', typeof fields> = {
  name: 'late-dns',
  about: 'a node starts before its names resolve',
  fields,
  needs: [tolerated('late-dns'), killableNodes, withNameServer],
  nemeses: ['dns', 'kill'],
  onFailingMachine: draw,
  reaches: 'any group',
  play: startWithoutNames,
};

async function startWithoutNames(context: MoveContext, move: Move): Promise<void> {
  const [target] = targetsOf(context, 'kill');
  if (target === undefined) return;
  const isInjected = await impair(context, target, {
    nemesis: 'dns',
    kind: 'links',
    options: { ownName: 'hidden', ...(move.byMs !== undefined && { byMs: move.byMs }) },
    exitsWithin: dnsGracePeriod,
    begins: (name) => `${name} is killed, and starts again while its lookups ${effectOf(move)}, even of its own name`,
    ends,
  });
  if (isInjected) await endDisruptions(context.round, await takeAway(context.round, [target], 'kill'));
}
