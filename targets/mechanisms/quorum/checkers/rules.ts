/** The rules of the quorum store, held against each step of each node. */

import type { NodeId } from '../../../../harness/core/model/types.ts';
import { field } from '../../parts/fields.ts';
import { eachStep, protocolRules } from '../../parts/rules.ts';
import { settingsOf } from '../settings.ts';
import { coordinating } from './coordinating.ts';
import { comparing, recovering } from './repairing.ts';
import type { Context } from './step.ts';
import type { Kept } from './storing.ts';
import { storing } from './storing.ts';

export const quorumRules = protocolRules(settingsOf, (run) => {
  const context: Context = { ...run, homes: new Map(), leaves: new Map() };
  const disks = new Map<NodeId, Kept>();
  return ({ node }) => {
    const kept = disks.get(node) ?? { cells: new Map(), hints: { surely: new Set(), maybe: new Set() }, processes: 0 };
    disks.set(node, kept);
    const rule = eachStep(coordinating(context), storing(context, kept), comparing(context, kept), recovering(context));
    return (step) => {
      if (field(step.state, 'role') !== 'starting') rule(step);
      else if (step.cause.kind === 'request')
        run.demand(
          field(step.answers[0]?.body ?? null, 'outcome') === 'not-done',
          'a node that starts refuses at once',
        );
    };
  };
});
