/** Until all return, a share of the answers to clients is lost, and their connections break. */

import { sumBy } from 'es-toolkit';
import { z } from 'zod';
import { percent } from '#harness/core/measure/format';
import type { Fault } from '#harness/core/model/types';
import type { MoveContext } from '../play/state.ts';
import type { FieldsOf, MoveDefinition } from './definition.ts';
import { worldWith } from './needs.ts';

const fields = { share: z.number().gt(0).max(1) };
type Move = FieldsOf<typeof fields>;

export const loseAnswers: MoveDefinition<'lose-answers', typeof fields> = {
  name: 'lose-answers',
  about: 'answers to clients are lost',
  fields,
  needs: [
    worldWith('reset', 'a world that can reset connections'),
    worldWith('lost-answers', 'clients that can lose answers'),
  ],
  nemeses: ['reset'],
  goal: { rounds: 'lost answers' },
  effect: { name: 'lost answers', countIn: countLostAnswers },
  play,
};

async function play({ round, search, tell }: MoveContext, { share }: Move): Promise<void> {
  const fault = await search.tryInject('reset', { target: 'all', answers: share });
  if (fault === undefined) return;
  tell(`${percent(share)} of the answers to clients are lost, and their connections break`);
  const end = 'clients get all answers again';
  round.disruptions.add({ kind: 'links', nemesis: 'reset', nodes: [], end, heal: fault.heal });
}

function countLostAnswers(faults: readonly Fault[]): number {
  return sumBy(
    faults.filter(({ options }) => options.answers !== undefined),
    ({ healed }) => healed[0]?.affected ?? 0,
  );
}
