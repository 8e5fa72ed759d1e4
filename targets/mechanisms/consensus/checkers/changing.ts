/** How a leader changes who belongs to the cluster (Raft thesis 4.1 and 4.2.1). */

import type { Cause } from '../../../../harness/core/model/rules.ts';
import { hasPassed, type Moment, mayHavePassed } from '../../parts/rules.ts';
import type { Answer, Change, Request } from '../messages.ts';
import type { Reign } from './followers.ts';
import type { Move, Rule, Surroundings } from './move.ts';

/** Election timeouts for which a node that is to join may get nowhere. */
const patience = 10;

export function changing({ settings, nodes, demand }: Surroundings, reign: Reign): Rule {
  const { electionTimeout } = settings;
  /** `goal`: what the learner has to have, since `began`. */
  let open:
    | { readonly request: Cause; readonly change: Change; goal: number; began: Moment; rounds: number }
    | undefined;
  return (move) => {
    const { cause, before, state } = move;
    if (state.role !== 'leader') return;
    const request = cause.kind === 'request' ? (cause.body as Request) : undefined;
    if (request !== undefined && 'node' in request) ask(move, request);
    const isChanged = state.membersIndex !== before.membersIndex;
    if (isChanged) {
      const moved = nodes.filter((node) => state.members.includes(node) !== before.members.includes(node));
      demand(moved.length === 1 && moved[0] === open?.change.node, 'members change by the one node that was asked for');
    }
    if (open === undefined) return;
    const answer = move.answers.find((one) => one.request === open?.request)?.body as Answer | undefined;
    if (reign.learner !== undefined) teach(move, open, isChanged, answer);
    else demand(answer?.ok === (state.membersSettled || undefined), 'a change is acknowledged when it is committed');
    if (isChanged || answer !== undefined) reign.learner = undefined;
    if (answer !== undefined) open = undefined;
  };

  function ask(move: Move, change: Change): void {
    const { members, membersSettled, commitTerm, term, lastIndex } = move.before;
    const answer = move.answers[0]?.body as Answer | undefined;
    if (open !== undefined || !membersSettled || commitTerm !== term) {
      demand(answer?.ok === false, 'a change is refused until the one before, and an entry of the term, is committed');
    } else if (members.includes(change.node) === (change.op === 'join')) {
      demand(answer?.ok === true, 'what is so already is acknowledged');
    } else {
      const isPossible = change.op === 'join' ? nodes.includes(change.node) : members.length > 1;
      demand(answer?.ok === (isPossible ? undefined : false), 'a change is begun just where it is possible');
      if (answer !== undefined) return;
      open = { request: move.cause, change, goal: lastIndex, began: move, rounds: 1 };
      if (change.op === 'join') demand(reign.round > reign.roundBefore, 'a learner begins with a round of its own');
    }
  }

  function teach(move: Move, lesson: NonNullable<typeof open>, joins: boolean, answer: Answer | undefined): void {
    const { answered } = reign;
    const isThere = answered !== undefined && move.peer === reign.learner && answered.match >= lesson.goal;
    const rule = 'a learner joins just when it has caught up within an election timeout';
    if (joins) demand(isThere && !hasPassed(electionTimeout, lesson.began, move), rule);
    else if (isThere) {
      demand(mayHavePassed(electionTimeout, lesson.began, move), rule);
      Object.assign(lesson, { goal: move.state.lastIndex, began: move, rounds: lesson.rounds + 1 });
    }
    if (answer === undefined && move.timer !== 'heartbeat') return;
    const isOver = (passed: typeof hasPassed): boolean =>
      lesson.rounds > patience || passed(patience * electionTimeout, lesson.began, move);
    demand(
      answer === undefined ? !isOver(hasPassed) : answer.ok === false && isOver(mayHavePassed),
      'a learner is given up just when it has had its time',
    );
  }
}
