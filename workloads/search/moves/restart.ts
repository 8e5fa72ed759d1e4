/** Crashes nodes, and starts them again at once. */

import type { Role } from '#harness/core/search/round';
import type { MoveContext } from '../play/state.ts';
import { describeLeaving } from '../play/words.ts';
import { crashField, type FieldsOf, type MoveDefinition, unlessAmong } from './definition.ts';
import { crashingReplicas } from './needs.ts';
import { allowedNemesis, endDisruptions, isCrash, leavingTogether, takeAway } from './parts/outages.ts';

const fields = { by: crashField };
type Move = FieldsOf<typeof fields>;

export const restart: MoveDefinition<'restart', typeof fields> = {
  name: 'restart',
  about: 'nodes crash, and start again at once',
  fields,
  needs: [crashingReplicas],
  whyNot: ({ by }, { crashes }) => unlessAmong(by, crashes, 'promise to survive'),
  withoutReplicas: ({ by }, { faults }) =>
    faults.some(({ kind }) => kind === by) ? `Use \`move: fault, kind: ${by}\`.` : undefined,
  inMixedFaults: {
    weight: 2,
    draw: ({ random, abilities }, role) => ({
      role: random.pick<Role>([role, role, 'all']),
      fields: { by: random.pick(abilities.crashes) },
    }),
  },
  reaches: 'any group',
  play,
};

async function play(context: MoveContext, move: Move): Promise<void> {
  const { round, search, tell } = context;
  const by = allowedNemesis(context, move.by);
  const nodes = leavingTogether(round, context.nodes, by);
  if (nodes.length === 0 || !isCrash(by)) return;
  tell(`${describeLeaving(search, nodes, by)}, and ${nodes.length === 1 ? 'starts' : 'start'} again`);
  await endDisruptions(round, await takeAway(round, nodes, by));
}
