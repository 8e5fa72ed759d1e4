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

function whyImpossible({ role, move }: RoundStep, abilities: Abilities): Reason | undefined {
  const { name, takesBackend, whyNot } = definitionOf(move);
  if (role === 'backend' && !abilities.hasBackends) return ['the service has no backend', 'Choose another role.'];
  if (role === 'backend' && takesBackend) return undefined;
  return abilities.moves.includes(name) ? whyNot?.(move, abilities) : whyNoSuchMove(move, abilities);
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
