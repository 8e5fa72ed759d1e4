/** Whom a coordinator asks, and what it makes of the answers. */

import type { Cause } from '../../../../harness/core/model/rules.ts';
import type { NodeId } from '../../../../harness/core/model/types.ts';
import { allSent, areAlike, goTo, timerOf } from '../../parts/rules.ts';
import type { Answer, Message, Request } from '../messages.ts';
import type { Cell } from '../versions.ts';
import { joined } from './dots.ts';
import type { Context, Move, Rule } from './step.ts';

interface Question {
  readonly cause: Cause;
  readonly request: Request;
  readonly asked: Extract<Message, { type: 'get' | 'put' }>;
  readonly answers: Map<NodeId, Cell>;
  isOver: boolean;
  tries: number;
}

export function coordinating({ settings, demand, homes, nodes }: Context): Rule {
  const questions = new Map<number, Question>();
  const silentOf = ({ asked, answers }: Question) => (homes.get(asked.key) ?? []).filter((node) => !answers.has(node));

  return (move) => {
    const { cause, heard, timer } = move;
    if (cause.kind === 'request') {
      const request = cause.body as Request;
      return asks(move, { cause, request }, request.action === 'write' && request.context !== null ? 'put' : 'get');
    }
    const question = questions.get(heard?.type === 'answer' ? heard.id : Number(timer?.split(' ')[1]));
    if (question === undefined) return;
    if (heard?.type === 'answer') hears(move, question, heard.cell);
    else if (timer?.startsWith('missing')) hints(move, question);
    else if (question.tries++ < 4) demand(goTo(move.sent, silentOf(question)), 'those that are silent are asked again');
    else
      ends(move, question, {
        outcome: question.request.action === 'write' && question.asked.type === 'put' ? 'unknown' : 'not-done',
      });
  };

  function asks(move: Move, { cause, request }: Pick<Question, 'cause' | 'request'>, type: 'get' | 'put'): void {
    const sent = allSent(move, type);
    const its = homes.get(request.key) ?? sent.map(({ to }) => to);
    homes.set(request.key, its);
    demand(
      new Set(its).size === Math.min(settings.copies, nodes.length) && goTo(sent, its) && move.answers.length === 0,
      `all who keep the key are sent a ${type}`,
    );
    const asked = sent[0]?.body;
    if (asked === undefined) return;
    demand(
      timerOf(move, `call ${asked.id}`) === (settings.patienceMs * 1e6) / 4 &&
        timerOf(move, `missing ${asked.id}`) === settings.hintMs * 1e6,
      'a question waits as long as the settings say',
    );
    questions.set(asked.id, { cause, request, asked, answers: new Map(), isOver: false, tries: 1 });
  }

  function ends({ answers }: Move, question: Question, answer: Answer): void {
    question.isOver = true;
    demand(
      answers.length === 1 && answers[0]?.request === question.cause && areAlike(answers[0].body, answer),
      'the client hears what the quorum has said, or that there was none',
    );
  }

  function hears(move: Move, question: Question, cell: Cell): void {
    const { asked, answers } = question;
    answers.set(move.peer, cell);
    if (question.isOver || answers.size < (asked.type === 'get' ? settings.read : settings.write))
      demand(move.sent.length + move.answers.length === 0, 'only the answer that completes a quorum moves anything');
    else if (asked.type === 'put') ends(move, question, doneWith(asked.cell));
    else hasLooked(move, question);
  }

  function hasLooked(move: Move, question: Question): void {
    const { answers, request } = question;
    question.isOver = true;
    const found = joined([...answers.values()], settings);
    const puts = allSent(move, 'put');
    const stored = puts[0]?.body.cell ?? found;
    if (request.action === 'write') {
      demand(
        areAlike(joined([found, stored], { conflicts: 'siblings' }), stored) &&
          found.versions.every(({ number }) => number < (stored.versions[0]?.number ?? 0)),
        'a write replaces what the quorum has',
      );
      asks(move, question, 'put');
      return;
    }
    demand(areAlike(stored, found), 'a read passes on what it has found');
    const behind = [...answers].filter(([, its]) => !areAlike(its.versions, found.versions)).map(([node]) => node);
    if (settings.writesBack && answers.size - behind.length < settings.write) {
      asks(move, question, 'put');
      return;
    }
    demand(goTo(puts, settings.repairs ? behind : []), 'a read repairs those that are behind');
    ends(move, question, doneWith(found));
  }

  function hints(move: Move, question: Question): void {
    const kept = allSent(move, 'keep');
    const silent = question.asked.type === 'put' ? silentOf(question) : [];
    demand(
      kept.length === move.sent.length &&
        goTo(
          kept.map(({ body }) => body),
          silent,
        ),
      'a write is kept for those that have not stored it',
    );
    const spare = nodes.filter((node) => !homes.get(question.asked.key)?.includes(node));
    demand(
      kept.every(
        ({ to, body }) => body.id !== question.asked.id && (spare.length === 0 ? to === move.node : spare.includes(to)),
      ),
      'a hint lies with a node that has no copy, and counts for no quorum',
    );
  }
}

const doneWith = ({ versions, context }: Cell): Answer => ({
  outcome: 'done',
  values: versions.map(({ value }) => value),
  context,
});
