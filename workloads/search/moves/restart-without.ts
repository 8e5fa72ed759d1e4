/** Crashes all nodes of a group, and starts all but one again. */

import { groupWith, type MoveContext } from '../play/state.ts';
import { describeLeaving } from '../play/words.ts';
import { crashField, type FieldsOf, type MoveDefinition, unlessAmong } from './definition.ts';
import { crashingReplicas } from './needs.ts';
import { allowedNemesis, endDisruptions, isCrash, leavingTogether, takeAway } from './parts/outages.ts';

const fields = { by: crashField };
type Move = FieldsOf<typeof fields>;

export const restartWithout: MoveDefinition<'restart-without', typeof fields> = {
  name: 'restart-without',
  about: 'all nodes crash, and the leader stays down',
  fields,
  needs: [crashingReplicas],
  whyNot: ({ by }, { crashes }) => unlessAmong(by, crashes, 'promise to survive'),
  inMixedFaults: {
    weight: 3,
    draw: ({ random, abilities }) => ({ role: 'leader', fields: { by: random.pick(abilities.crashes) } }),
  },
  plainer: ({ by }) => ({ do: 'restart', by }),
  reaches: 'any group',
  play,
};

async function play(context: MoveContext, move: Move): Promise<void> {
  const {
    round,
    search,
    nodes: [last],
    tell,
  } = context;
  const by = allowedNemesis(context, move.by);
  const nodes = leavingTogether(round, groupWith(search, last).nodes, by);
  if (last === undefined || !nodes.includes(last) || !isCrash(by)) return;
  tell(`${describeLeaving(search, nodes, by)}, and all but ${last} return`);
  const crashes = await takeAway(round, nodes, by);
  const staying = crashes.find((crash) => crash.nodes.includes(last));
  await endDisruptions(
    round,
    round.disruptions.active.filter((one) => one !== staying),
  );
}
