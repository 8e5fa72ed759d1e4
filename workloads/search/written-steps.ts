/** Refuses a step that would not be played as it says: one of a steps file, or of a history that was edited. */
import { z } from 'zod';
import type { Round, RoundStep, StoredMove } from '../../harness/core/search/round.ts';
import { Refusal } from '../../harness/core/util/errors.ts';
import type { Abilities } from './abilities.ts';
import type { Reason } from './moves/definition.ts';
import { definitionOf, moves } from './moves.ts';

/** @throws Refusal for the first such step. A stored step that only the promises rule out is skipped when it is played. */
export function refuseWrittenSteps(rounds: readonly Round[], abilities: Abilities): void {
  for (const step of rounds.flatMap(({ steps }) => steps)) {
    const { source, move } = step;
    const reason = source === undefined ? whyMalformed(move) : whyImpossible(step, abilities);
    if (reason === undefined) continue;
    const [problem, hint] = reason;
    const place = source === undefined ? 'A stored step' : `${source.file}:${source.line}`;
    throw new Refusal(`${place}: ${problem}.`, hint);
  }
}

function whyMalformed(move: StoredMove): Reason | undefined {
  const definition = moves.find(({ name }) => name === move.do);
  if (definition !== undefined && z.object(definition.fields).safeParse(move).success) return undefined;
  return [`there is no move ${JSON.stringify(move)}`, 'Undo the change to the history, or write a steps file.'];
}

function whyImpossible(step: RoundStep, abilities: Abilities): Reason | undefined {
  const { role, move } = step;
  const ofNodes = whyNoSuchNodes(step, abilities);
  if (ofNodes !== undefined) return ofNodes;
  const { name, takesBackend, whyNot } = definitionOf(move);
  if (role === 'backend' && !abilities.hasBackends) return ['the service has no backend', 'Choose another role.'];
  if (role === 'backend' && takesBackend) return undefined;
  return abilities.moves.includes(name) ? whyNot?.(move, abilities) : whyNoSuchMove(move, abilities);
}

function whyNoSuchNodes({ group, node, role, move }: RoundStep, { groups, nodes }: Abilities): Reason | undefined {
  if (group === undefined && node === undefined) return undefined;
  const { name, reaches } = definitionOf(move);
  const field = group === undefined ? 'node' : 'group';
  if (reaches === undefined) return [`the move \`${name}\` takes no \`${field}\``, 'Remove it.'];
  if (role === 'backend') return ['a backend is in no group', 'Remove `group`.'];
  if (node !== undefined && !nodes.includes(node))
    return [`the service has no node \`${node}\``, `Use one of ${nodes.join(', ')}.`];
  const position = groups.findIndex((one) => one.name === group || one.nodes.some((other) => other === node));
  if (group !== undefined && position < 0) {
    const names = groups.map((one) => one.name).join(', ');
    return [`the service has no group \`${group}\``, names === '' ? 'Give it `groups`.' : `Use one of ${names}.`];
  }
  if (reaches === 'any group' || position <= 0) return undefined;
  return [`the move \`${name}\` is only for the group \`${groups[0]?.name}\``, `Change or remove \`${field}\`.`];
}

function whyNoSuchMove(move: StoredMove, abilities: Abilities): Reason {
  const { name, withoutReplicas } = definitionOf(move);
  const unmet = abilities.unmetNeeds.get(name) ?? [];
  const needs = unmet.map(({ text }) => text).join(', and ');
  const problem = `this service and world do not allow the move \`${name}\`, which needs ${needs}`;
  const others = `Use one of ${abilities.moves.join(', ')}.`;
  if (abilities.isReplicated || !unmet.some(({ isOfReplicas }) => isOfReplicas)) return [problem, others];
  const hint = withoutReplicas?.(move, abilities) ?? others;
  return [problem, `Replicas are two or more nodes that go on without each other. ${hint}`];
}
