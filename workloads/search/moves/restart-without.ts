/** Crashes all nodes, and starts all but one again. */

import { type MoveContext, replicaNodes } from '../play/state.ts';
import { describeLeaving } from '../play/words.ts';
import { crashField, type FieldsOf, type MoveDefinition, unlessAmong } from './definition.ts';
import { crashingReplicas } from './needs.ts';
import { allowedNemesis, canLeave, endDisruptions, isCrash, takeAway } from './parts/outages.ts';

const fields = { by: crashField };
type Move = FieldsOf<typeof fields>;

export const restartWithout: MoveDefinition<'restart-without', typeof fields> = {
  name: 'restart-without',
  fields,
  needs: [crashingReplicas],
  whyNot: ({ by }, { crashes }) => unlessAmong(by, crashes, 'promise to survive'),
  inMixedFaults: {
    weight: 3,
    draw: ({ random, abilities }) => ({ role: 'leader', fields: { by: random.pick(abilities.crashes) } }),
  },
  plainer: ({ by }) => ({ do: 'restart', by }),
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
  const nodes = replicaNodes(search).filter((node) => canLeave(round, node, by));
  if (last === undefined || !nodes.includes(last) || !isCrash(by)) return;
  tell(`${describeLeaving(search, nodes, by)}, and all but ${last} return`);
  const crashes = await takeAway(round, nodes, by);
  const staying = crashes.find((crash) => crash.nodes.includes(last));
  await endDisruptions(
    round,
    round.disruptions.active.filter((one) => one !== staying),
  );
}
