/** The rules of replication, held against each step of each node. They say "just when" where they can: a step left out is wrong too. */

import type { NodeId } from '../../../../harness/core/model/types.ts';
import { field } from '../../parts/fields.ts';
import { allSent, appendsOf, eachStep, protocolRules } from '../../parts/rules.ts';
import type { Shown } from '../replication.ts';
import { settingsOf } from '../settings.ts';
import { electing } from './electing.ts';
import { following, reading } from './following.ts';
import { joining } from './joining.ts';
import { leading } from './leading.ts';
import type { Context, Rule } from './step.ts';
import { epochAt } from './step.ts';

export const replicationRules = protocolRules(settingsOf, (run) => {
  const { settings, nodes, demand } = run;
  const checksums = new Map<string, number>();
  const promised = new Map<NodeId, number>();

  const agreeing: Rule = (move) => {
    const { state, node } = move;
    const { position, checksum } = state.table;
    demand(position <= state.visible && state.visible < position + 16, 'the table has what may be shown');
    if (state.role !== 'joining') demand(state.epoch >= (promised.get(node) ?? 0), 'no vote is forgotten');
    if (allSent(move, 'vote').some(({ body }) => body.granted && !body.trial)) promised.set(node, state.epoch);
    if (!settings.exactPosition) return;
    const log = `${position} ${epochAt(state, position)}`;
    demand((checksums.get(log) ?? checksum) === checksum, 'equal logs make equal tables');
    checksums.set(log, checksum);
    if (settings.mode !== 'async')
      demand(allSent(move, 'rebuild').length === 0, 'only a table that differs is made anew');
  };

  return ({ node }) => {
    const others = nodes.filter((other) => other !== node);
    const context = { ...run, others, majority: Math.floor(nodes.length / 2) + 1, lease: settings.leaseMs * 1e6 };
    const rule = eachStep(
      agreeing,
      ...[syncing, joining, electing, following, reading, leading].map((create) => create(context)),
    );
    return (step) => {
      if (field(step.state, 'role') !== 'starting') rule(step);
    };
  };
});

function syncing({ demand }: Context): Rule {
  /** The node as it was when each sync under way began. */
  const underway: Shown[] = [];
  return (move) => {
    const { before, state, cause, heard } = move;
    const synced = cause.kind === 'sync' ? underway.shift() : undefined;
    for (let left = appendsOf(move); left > 0; left--) underway.push(state);
    const isSame = (other: Shown): boolean => epochAt(other, state.durable) === epochAt(state, state.durable);
    demand(
      state.durable <= state.length && isSame(state.durable > before.durable ? (synced ?? before) : before),
      'what is durable was synced',
    );
    demand(state.durable >= before.durable || heard?.type === 'ship', 'only a primary has entries cut off');
    if (underway.length === 0) demand(state.durable === state.length, 'the disk rests only when it has the whole log');
    const isCut = epochAt(state, before.length) !== epochAt(before, before.length);
    const changes = [state.epoch > before.epoch, isCut, isCut || state.length > before.length];
    if (before.role !== 'joining')
      demand(appendsOf(move) === changes.filter(Boolean).length, 'each change is written, and nothing else');
    for (const { body } of move.sent)
      if ((body.type === 'stand' || (body.type === 'vote' && body.granted)) && !body.trial)
        demand(
          body.epoch === synced?.epoch && body.epoch === state.epoch,
          'a vote is told when it is on the disk, and in its epoch',
        );
  };
}
