/** A node with an empty disk belongs just when all others have answered it, and it has what they may have acknowledged. */

import type { Nanos, NodeId } from '../../../../harness/core/model/types.ts';
import { allSent, goTo, timerOf } from '../../parts/rules.ts';
import type { Welcome } from '../messages.ts';
import type { Context, Rule } from './step.ts';

export function joining({ demand, others, settings }: Context): Rule {
  const welcomes = new Map<NodeId, Welcome>();
  /** How long the primary's log was, by the moment at which it said so. */
  const lengths = new Map<Nanos, number[]>();
  let life: number | undefined;

  return (move) => {
    const { before, state, heard, peer, timer } = move;
    const asked = allSent(move, 'join');
    if (before.role !== 'joining') return demand(asked.length === 0 && state.role !== 'joining', 'a node joins once');
    life ??= asked[0]?.body.life;
    if (heard?.type === 'welcome' && heard.life === life) welcomes.set(peer, heard);
    if (heard?.type === 'ship') lengths.set(heard.sentAt, [...(lengths.get(heard.sentAt) ?? []), heard.length]);
    const silent = others.filter((node) => !welcomes.has(node));
    if (before === state || timer === 'join')
      demand(
        goTo(asked, silent) && timerOf(move, 'join') === settings.heartbeatMs * 1e6,
        'those that are silent are asked at each heartbeat',
      );
    const all = [...welcomes.values()];
    const latest = Math.max(before.epoch, ...all.map(({ epoch }) => epoch));
    const isNew = timer === 'join' && [state, ...all].every(({ length }) => length === 0);
    const hasUpTo = (pick: typeof Math.min): boolean =>
      allSent(move, 'shipped').some(
        ({ body }) => body.matches && body.epoch >= latest && body.has >= pick(...(lengths.get(body.sentAt) ?? [])),
      );
    if (state.role === 'joining')
      demand(silent.length > 0 || !(isNew || hasUpTo(Math.max)), 'a node that has caught up belongs');
    else
      demand(
        silent.length === 0 && state.epoch >= latest && (isNew || hasUpTo(Math.min)),
        'a node belongs only when it has caught up',
      );
  };
}
