/** Where a router sends a request, when it gives up, and that it forgets none. */

import type { NodeId } from '../../../../harness/core/model/types.ts';
import { field } from '../../parts/fields.ts';
import { allSent, goTo } from '../../parts/rules.ts';
import type { Request } from '../messages.ts';
import type { Context, Move, Rule } from './step.ts';
import type { Judge } from './transacting.ts';
import { judgeOf } from './transacting.ts';

/** A client's request, and how many answers and pauses it waits for. */
interface Job {
  readonly judge: Judge;
  waits: number;
  isAnswered: boolean;
}

/** A call or a pause. `request` is what was asked of `shard`, or will be asked again. */
interface Wait {
  readonly job: Job;
  readonly request?: Request | undefined;
  readonly shard?: NodeId;
}

const mostTries = 31;

export function routing(context: Context, isDead: (node: NodeId) => boolean): Rule {
  const { demand, settings, shards, owners } = context;
  const epochs = owners.map(() => 0);
  /** By the name of the timer that ends it. */
  const waits = new Map<string, Wait>();
  const tries = new Map<Request, number>();
  const waitingAt = (node: NodeId): number => [...waits.values()].filter(({ shard }) => shard === node).length;

  return (move) => {
    const { heard, cause, timer = '' } = move;
    if (heard?.kind === 'table')
      for (const [slot, { epoch }] of heard.owners.entries()) epochs[slot] = Math.max(epochs[slot] ?? 0, epoch);
    const name = heard?.kind === 'answer' ? `call ${heard.id}` : timer;
    const ended =
      cause.kind === 'request'
        ? { job: { judge: judgeOf(context, cause.body), waits: 1, isAnswered: false } }
        : waits.get(name);
    waits.delete(name);
    if (ended !== undefined) goesOn(move, ended);
  };

  function goesOn(move: Move, { job, request, shard }: Wait): void {
    const body = move.heard?.kind === 'answer' ? move.heard.body : undefined;
    const looksAgain =
      request !== undefined && field(body ?? null, 'elsewhere') === true && tries.get(request) !== mostTries;
    demand(
      goTo(allSent(move, 'where'), looksAgain ? ['m1'] : []),
      'the placement is asked for a slot that is elsewhere, but not for ever',
    );
    for (const { name, after } of move.timers) {
      demand(after >= 10_000_000, 'nothing is tried again without a pause');
      waits.set(name, { job, request: looksAgain ? request : undefined });
    }
    const sent = allSent(move, 'request');
    for (const { to, body: asked } of sent) {
      const { slot } = asked.request;
      demand(
        to === owners[slot]?.[epochs[slot] ?? 0] && waitingAt(to) < settings.pool && !isDead(to),
        'a request goes to the newest owner, unless that is dead or its pool full',
      );
      waits.set(`call ${asked.id}`, { job, request: asked.request, shard: to });
      tries.set(asked.request, (tries.get(asked.request) ?? 0) + 1);
    }
    const answer = move.answers[0]?.body;
    job.waits += move.timers.length - 1;
    demand(move.answers.length <= Number(!job.isAnswered), 'a client is answered once');
    job.isAnswered ||= answer !== undefined;
    demand(job.isAnswered || job.waits > 0, 'no request is forgotten');
    const isOver = !looksAgain && (body !== undefined || move.timer?.startsWith('call') === true);
    job.judge({
      ended: isOver
        ? {
            request: shard === undefined ? undefined : request,
            value: body !== undefined && 'value' in body ? body.value : undefined,
          }
        : undefined,
      sent: sent.map((one) => one.body.request).filter((one) => tries.get(one) === 1),
      moments: allSent(move, 'moment').length,
      mayRefuse: shards.some((node) => isDead(node) || waitingAt(node) >= settings.pool),
      answer,
    });
  }
}
