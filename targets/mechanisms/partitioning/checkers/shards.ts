/** When a shard serves a slot, how it hands one over, and what it reports. */

import type { Json } from '../../../../harness/core/model/types.ts';
import { field } from '../../parts/fields.ts';
import { allSent, appendsOf, goTo, timerOf } from '../../parts/rules.ts';
import type { Request } from '../messages.ts';
import type { RowAction } from '../versions.ts';
import type { RowRules } from './rows.ts';
import type { Context, Move, Rule } from './step.ts';

export function serving({ demand, settings, owners, taken, given }: Context, rows: RowRules): Rule {
  /** Null when it is answered. */
  const asked = new Map<string, Request | null>();
  let isOpen = false;

  return (move) => {
    const { heard, peer, cause, node } = move;
    const answers = allSent(move, 'answer');
    if (cause.kind === 'start') rows.started(node);
    isOpen ||= timerOf(move, 'report') !== undefined;
    if (heard?.kind === 'request' && !asked.has(`${peer} ${heard.id}`)) asked.set(`${peer} ${heard.id}`, heard.request);
    if (!isOpen) return demand(answers.length === 0, 'a shard must not respond before its journal is open');
    const cost = timerOf(move, 'worker 0');
    if (heard !== undefined && cost !== undefined)
      demand(
        cost === 1e6 * (heard.kind === 'request' ? settings.requestMs : settings.copyMs),
        'work costs what the settings say',
      );
    for (const { to, body } of answers) {
      const request = asked.get(`${to} ${body.id}`);
      asked.set(`${to} ${body.id}`, null);
      demand(Boolean(request), 'a request is answered once');
      if (request) answered(move, request, 'value' in body.body ? body.body.value : undefined);
    }
  };

  function answered({ node, cause }: Move, { slot, key, action, input }: Request, value: Json | undefined): void {
    const all = owners[slot] ?? [];
    demand(
      (action === 'read' || field(input, 'do') === 'look') === (cause.kind !== 'sync'),
      'changes wait for the disk, and reads do not',
    );
    if (value === undefined) {
      demand(all.at(-1) !== node || taken[slot] !== all.length - 1, 'the owner serves its slot');
      return;
    }
    demand(all[given[slot] ?? 0] === node, 'nobody serves a slot that it has sent off, or never got');
    if (action === 'row') rows.did(key, input as RowAction, value);
  }
}

export function moving({ demand, owners, taken, given }: Context): Rule {
  /** The epoch of each slot, as far as this process has shown it. */
  const epochs = new Map<number, number>();
  return (move) => {
    const { heard, node } = move;
    if (heard !== undefined && 'epoch' in heard) {
      const ahead = (epochs.get(heard.slot) ?? 0) - heard.epoch;
      const works = timerOf(move, 'worker 0') !== undefined;
      if (ahead >= 0 || heard.kind === 'forget')
        demand(
          appendsOf(move) === 0 && (!works || (heard.kind === 'give' && ahead === 0)),
          'what is done is not done again',
        );
      if (ahead >= 0 && heard.kind === 'take')
        demand(goTo(move.sent, ['m1']), 'the placement hears again that the slot has arrived');
    }
    for (const { to, body } of move.sent) {
      if (body.kind !== 'take' && body.kind !== 'taken') continue;
      const { kind, slot, epoch } = body;
      demand(owners[slot]?.[epoch] === (kind === 'take' ? to : node), 'a slot goes where the placement has said');
      const last = kind === 'take' ? given : taken;
      last[slot] = Math.max(last[slot] ?? 0, epoch);
      epochs.set(slot, Math.max(epochs.get(slot) ?? 0, epoch));
    }
  };
}

export function reporting({ demand, settings }: Context): Rule {
  const known = new Set<string>();
  let slots: number[] = [];
  /** Requests that an earlier process has heard do not count either, and only the node knows those. */
  let reports = 0;
  return (move) => {
    const { heard, peer } = move;
    if (heard?.kind === 'request' && !known.has(`${peer} ${heard.id}`)) {
      known.add(`${peer} ${heard.id}`);
      slots.push(heard.request.slot);
    }
    const period = timerOf(move, 'report');
    if (period === undefined) return;
    const sent = allSent(move, 'load');
    const countOf = (slot: number): number => slots.filter((one) => one === slot).length;
    const most = Math.max(0, ...slots.map(countOf));
    demand(goTo(sent, ['m1']), 'a shard reports to the placement');
    for (const { body } of ++reports > 4 ? sent : [])
      demand(
        body.busy === Math.min(1, (slots.length * settings.requestMs) / (period / 1e6)) &&
          countOf(body.hottest) === most &&
          body.share === (most / slots.length || 0),
        'a report says how busy the shard was, and with which slot',
      );
    slots = [];
  };
}
