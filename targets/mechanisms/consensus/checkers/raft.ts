/**
 * The rules of Raft and the promises of the settings, held against each step of each replica. They know what it hears, says, writes and
 * shows, and share no code with it. Each says "just when" where it can: a step that is left out is as wrong as one too many.
 */

import type { Cause, NodeStep, Rules } from '../../../../harness/core/rules.ts';
import type { NodeId } from '../../../../harness/core/types.ts';
import type { Message } from '../messages.ts';
import { settingsOf } from '../settings.ts';
import type { Shown } from '../view.ts';
import { agreeing, redirecting } from './agreeing.ts';
import { answering } from './answering.ts';
import { changing } from './changing.ts';
import { compacting } from './compacting.ts';
import { beginReign, learn } from './followers.ts';
import { following } from './following.ts';
import { leading } from './leading.ts';
import type { Moment, Move, Rule, Surroundings } from './move.ts';
import { proposing } from './proposing.ts';
import { reading } from './reading.ts';
import { standing } from './standing.ts';
import { syncing } from './syncing.ts';
import { voting } from './voting.ts';

export const raftRules: Rules = (variant, nodes) => {
  const settings = settingsOf(variant);
  // Behind a queue a replica's steps are no longer those of its process.
  if (settings.requestMs > 0) return () => undefined;
  let broken: string | undefined;
  const demand = (holds: boolean, rule: string): void => {
    if (!holds) broken ??= rule;
  };
  const surroundings = { settings, nodes, demand };
  const ofAll = [agreeing(surroundings), answering(surroundings)];
  const processes = new Map<NodeId, (step: NodeStep) => void>();
  return (step) => {
    if (broken !== undefined) return undefined;
    if (step.cause.kind === 'start') processes.set(step.node, ofProcess(surroundings, step, ofAll));
    processes.get(step.node)?.(step);
    if (broken === undefined) return undefined;
    return { name: 'protocol-violation', because: `${step.node} broke a rule on ${inWords(step.cause)}: ${broken}` };
  };
};

function ofProcess(surroundings: Surroundings, started: Moment, ofAll: readonly Rule[]): (step: NodeStep) => void {
  const disk = syncing(surroundings);
  let rules: readonly Rule[] | undefined;
  let ofLeader: Rule | undefined;
  let before: Shown | undefined;
  return (step) => {
    disk.follow(step);
    if ((step.state as Shown).role === 'starting') return;
    const move = moveOf(step, before);
    before = move.state;
    rules ??= [
      voting(surroundings, started),
      standing(surroundings, move),
      following(surroundings),
      disk.rule,
      compacting(surroundings, disk.isIdle),
      redirecting(surroundings),
      ...ofAll,
    ];
    for (const rule of rules) rule(move);
    if (move.state.role === 'leader') ofLeader ??= ofReign(surroundings, move);
    ofLeader?.(move);
    if (move.state.role !== 'leader') ofLeader = undefined;
  };
}

function ofReign(surroundings: Surroundings, first: Move): Rule {
  const reign = beginReign(first);
  const rules = [leading, proposing, reading, changing].map((create) => create(surroundings, reign));
  return (move) => {
    learn(reign, move);
    for (const rule of rules) rule(move);
  };
}

function moveOf(
  { node, from, to, cause, sent, answers, disk, state: shown }: NodeStep,
  before: Shown | undefined,
): Move {
  const state = { ...(shown as Shown) };
  state.terms =
    before !== undefined && areSame(before.terms, state.terms)
      ? before.terms
      : state.terms.map(([index, term]) => [index, term]);
  return {
    node,
    from,
    to,
    cause,
    answers,
    disk,
    state,
    before: before ?? state,
    sent: sent as Move['sent'],
    heard: cause.kind === 'message' ? (cause.body as Message) : undefined,
    peer: cause.kind === 'message' ? cause.from : node,
    timer: cause.kind === 'timer' ? cause.name : undefined,
  };
}

const areSame = (a: Shown['terms'], b: Shown['terms']): boolean =>
  a.length === b.length && a.every((one, place) => one[0] === b[place]?.[0] && one[1] === b[place][1]);

function inWords(cause: Cause): string {
  if (cause.kind === 'message') return `${(cause.body as Message).type} from ${cause.from}`;
  return cause.kind === 'timer' ? `its timer ${cause.name}` : `a ${cause.kind}`;
}
