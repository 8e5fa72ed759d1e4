/**
 * The rules of Raft and the promises of the settings, held against each step of each replica. They know what it hears, says, writes and
 * shows, and share no code with it. Each says "just when" where it can: a step that is left out is as wrong as one too many.
 */

import type { NodeStep } from '../../../../harness/core/model/rules.ts';
import type { Moment } from '../../parts/rules.ts';
import { protocolRules, stepOf } from '../../parts/rules.ts';
import { settingsOf } from '../settings.ts';
import type { Shown } from '../view.ts';
import { agreeing, redirecting } from './agreeing.ts';
import { answering } from './answering.ts';
import { changing } from './changing.ts';
import { compacting } from './compacting.ts';
import { beginReign, learn } from './followers.ts';
import { following } from './following.ts';
import { leading } from './leading.ts';
import type { Move, Rule, Surroundings } from './move.ts';
import { proposing } from './proposing.ts';
import { reading } from './reading.ts';
import { standing } from './standing.ts';
import { syncing } from './syncing.ts';
import { voting } from './voting.ts';

export const raftRules = protocolRules(settingsOf, (surroundings) => {
  // Behind a queue a replica's steps are no longer those of its process.
  if (surroundings.settings.requestMs > 0) return () => () => {};
  const ofAll = [agreeing(surroundings), answering(surroundings)];
  return (start) => ofProcess(surroundings, start, ofAll);
});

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

function moveOf(step: NodeStep, before: Shown | undefined): Move {
  const state = { ...(step.state as Shown) };
  state.terms =
    before !== undefined && areSame(before.terms, state.terms)
      ? before.terms
      : state.terms.map(([index, term]) => [index, term]);
  return stepOf(step, state, before);
}

const areSame = (a: Shown['terms'], b: Shown['terms']): boolean =>
  a.length === b.length && a.every((one, place) => one[0] === b[place]?.[0] && one[1] === b[place][1]);
