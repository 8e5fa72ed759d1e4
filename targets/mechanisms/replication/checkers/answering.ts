/** What a primary tells its clients. */
import type { Cause } from '../../../../harness/core/model/rules.ts';
import { field } from '../../parts/fields.ts';
import type { Answer, Request } from '../messages.ts';
import type { Context, Move } from './step.ts';

/** Whether a majority has heard it within the lease, at some moment of the step and at all of them. */
export interface Leads {
  readonly maybe: boolean;
  readonly surely: boolean;
}

/** @param first the position with which its epoch begins */
export function answering({ demand }: Context, first: number): (move: Move, leads: Leads) => void {
  /** How long the log was when each of these had come. */
  const waiting = new Map<Cause, number>();
  const numbers = new Map<string, number>();

  return (move, leads) => {
    const { cause, state, answers } = move;
    if (cause.kind === 'request') {
      waiting.set(cause, state.length);
      takes(move, cause.body as Request, leads);
    }
    for (const { request, body } of answers) {
      const answer = body as Answer;
      demand(waiting.delete(request), 'a request is answered once');
      demand(
        answer.ok ? answer.position <= state.visible : answer.error !== undefined,
        'a write is acknowledged when it is shown, or its client is told why not',
      );
    }
    for (const position of waiting.values())
      demand(state.role === 'primary' && position > state.visible, 'nobody waits for what is decided');
  };

  function takes({ cause, answers, before, state }: Move, request: Request, leads: Leads): void {
    const error = field(answers.find((answer) => answer.request === cause)?.body ?? null, 'error');
    const isReady = request.action !== 'read' || before.visible >= first;
    const isRefused = error === 'busy' || error === 'not-primary';
    demand(
      isRefused ? !(isReady && leads.surely) : isReady && leads.maybe,
      'a primary serves just while a majority hears it',
    );
    if (isRefused || request.action === 'read') return;
    const last = numbers.get(request.session);
    if (last !== undefined)
      demand(
        state.length > before.length === request.number > last && (error === 'outdated') === request.number < last,
        'the writes of a client go into the log once, and in order',
      );
    if (state.length > before.length) numbers.set(request.session, request.number);
  }
}
