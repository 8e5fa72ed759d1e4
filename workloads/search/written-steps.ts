/** Refuses a step of a steps file that the service cannot take. */
import type { Move, Round, RoundStep } from '../../harness/core/search/round.ts';
import { Refusal } from '../../harness/core/util/errors.ts';
import type { Abilities } from './abilities.ts';

/** What a move needs that not every service or world has. */
const needs: Readonly<Partial<Record<Move['do'], string>>> = {
  leave: 'replicas',
  slow: 'replicas',
  send: 'replicas',
  hold: 'replicas, and a world that can hold messages',
  flood: 'replicas, of a contract other than `lock`, `events` and `partitioning`',
  restart: 'replicas and `survives`',
  'restart-without': 'replicas and `survives`',
  cut: 'replicas that elect a leader',
  stall: 'replicas that elect a leader',
  'hang-disk': 'replicas that elect a leader, and a `dataFolder`',
  hook: 'replicas, and a hook that a step may call at one of them',
  'call-each': 'optional operations or hooks',
  'change-members': 'replicas, and the hooks `leave` and `join`',
  roll: 'nodes that survive a kill',
  upgrade: '`upgrade`, and nodes that survive a kill',
  damage: 'replicas, and `toleratesDamagedMinority` or `toleratesWipedMinority`',
  'crash-at-site': '`survives` and a `dataFolder`',
};

/** @throws Refusal for the first written step that would not be played as it says */
export function refuseWrittenSteps(rounds: readonly Round[], abilities: Abilities): void {
  for (const step of rounds.flatMap(({ steps }) => steps)) {
    const [problem, hint] = (step.source && whyImpossible(step, abilities)) ?? [];
    if (problem !== undefined && hint !== undefined)
      throw new Refusal(`${step.source?.file}:${step.source?.line}: ${problem}.`, hint);
  }
}

type Reason = readonly [problem: string, hint: string];

function whyImpossible({ role, move }: RoundStep, abilities: Abilities): Reason | undefined {
  const { moves, hasBackends } = abilities;
  if (role === 'backend' && !hasBackends) return ['the service has no backend', 'Choose another role.'];
  if (role === 'backend' && move.do === 'leave') return undefined;
  return moves.includes(move.do) ? whyNotAllowed(move, abilities) : whyNoSuchMove(move, abilities);
}

function whyNoSuchMove(move: Move, abilities: Abilities): Reason {
  const need = needs[move.do];
  const problem = `this service and world do not allow the move \`${move.do}\`${need ? `, which needs ${need}` : ''}`;
  const hint = substituteFor(move, abilities) ?? `Use one of ${abilities.moves.join(', ')}.`;
  const lacksReplicas = !abilities.isReplicated && need?.startsWith('replicas');
  return [problem, lacksReplicas ? `Replicas are two or more nodes that go on without each other. ${hint}` : hint];
}

/** The move that does much the same without replicas. */
function substituteFor(move: Move, { moves, faults, isReplicated }: Abilities): string | undefined {
  if (isReplicated) return undefined;
  if (move.do === 'hook' && moves.includes('call-each')) return 'Use `move: call-each`, which calls each hook in turn.';
  if (move.do === 'restart' && faults.some(({ kind }) => kind === move.by))
    return `Use \`move: fault, kind: ${move.by}\`.`;
  return undefined;
}

function whyNotAllowed(move: Move, abilities: Abilities): Reason | undefined {
  const { crashes, hooks, damages, faults, toleratesRollback } = abilities;
  const stops = crashes.includes('kill') ? ['stop'] : [];
  switch (move.do) {
    case 'leave':
      return unlessAmong(move.by, ['partition', 'pause', ...stops, ...crashes], 'promise to survive');
    case 'restart':
    case 'restart-without':
      return unlessAmong(move.by, crashes, 'promise to survive');
    case 'damage':
      return unlessAmong(move.by, damages, 'promise to survive');
    case 'hook':
      return unlessAmong(move.name, hooks, 'let a step call the hook');
    case 'fault': {
      const choices = faults.filter(({ kind }) => kind === move.kind).length;
      if (choices === 0) return unlessAmong(move.kind, [...new Set(faults.map(({ kind }) => kind))], 'have a fault');
      const hint = `Give a \`choice\` from 0 to ${choices - 1}.`;
      return move.choice < choices ? undefined : [`the fault \`${move.kind}\` has no choice ${move.choice}`, hint];
    }
    case 'upgrade':
      return move.back && !toleratesRollback ? ['`back` needs `toleratesRollback`', 'Promise that.'] : undefined;
    default:
      return undefined;
  }
}

const unlessAmong = (name: string, allowed: readonly string[], verb: string): Reason | undefined =>
  allowed.includes(name)
    ? undefined
    : [`the service does not ${verb} \`${name}\``, `Use one of ${allowed.join(', ')}.`];
