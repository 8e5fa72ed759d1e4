/** Injects one of the contract's own faults, which chooses its nodes. */

import { z } from 'zod';
import { formatDuration } from '#harness/core/measure/format';
import { hookFault } from '#harness/core/model/steps';
import type { Abilities } from '../abilities.ts';
import type { MoveContext } from '../play/state.ts';
import type { Reason } from './definition.ts';
import { type FieldsOf, type MoveDefinition, nameField, unlessAmong } from './definition.ts';

const fields = {
  kind: nameField,
  /** Which of the faults of that kind, from 0. */
  choice: z.number().int().min(0).max(10_000).default(0),
  /** With `false`, a power cut of all nodes loses all unsynced data, and so leaves no half-written record. */
  tears: z.literal(false).optional(),
};
type Move = FieldsOf<typeof fields>;

export const fault: MoveDefinition<'fault', typeof fields> = {
  name: 'fault',
  about: 'one fault alone, such as a failover',
  fields,
  needs: [{ text: 'a fault that the service survives', isMet: ({ faults }) => faults.length > 0 }],
  causes: 'single fault',
  whyNot,
  goal: { rounds: 'single faults' },
  play,
};

function whyNot({ kind, choice, tears }: Move, { faults }: Abilities): Reason | undefined {
  const ofKind = faults.filter((one) => one.kind === kind);
  const choices = ofKind.length;
  if (choices === 0) return unlessAmong(kind, [...new Set(faults.map((one) => one.kind))], 'have a fault');
  const hint = `Give a \`choice\` from 0 to ${choices - 1}.`;
  if (choice >= choices) return [`the fault \`${kind}\` has no choice ${choice}`, hint];
  const cutsAllPower = kind === 'power' && ofKind[choice]?.hitsAll === true;
  if (tears === false && !cutsAllPower) return ['`tears` applies only to a power cut of all nodes', 'Remove it.'];
  return undefined;
}

async function play({ round, search, tell }: MoveContext, { kind, choice, tears }: Move): Promise<void> {
  const { generation, soFar } = search;
  // The promises cover a contract's own fault only if no other fault is active.
  await round.disruptions.end(round.disruptions.active);
  const before = soFar().faults.length;
  const chosen = generation.faults.filter((one) => one.kind === kind)[choice];
  function tellFaults(): void {
    const injected = soFar()
      .faults.slice(before)
      .filter(({ nemesis, skipped }) => skipped === undefined && nemesis !== hookFault);
    const [first] = injected;
    if (first !== undefined)
      tell(`one fault begins (${kind}): ${injected.map(({ what }) => what).join('; ')}`, { at: first.from });
  }
  // A failover that never ends gives up, and its story needs the fault most.
  const fault = await chosen
    ?.inject(tears === false && search.cluster.simulatesPrograms ? { tears: 'no' } : {})
    .finally(tellFaults);
  if (chosen?.endsRun) search.endedBecause ??= `the service need not go on after the fault \`${kind}\``;
  if (fault === undefined) return;
  round.disruptions.add({ kind: 'own', nemesis: kind, nodes: [], end: 'that fault ends', heal: fault.heal });
  const length = generation.replicas?.shortestPartition;
  if (kind !== 'partition' || length === undefined) return;
  tell(`the load goes on for ${formatDuration(length)}`);
  await search.sleep(length);
}
