/** What a node keeps for itself and for others, and what it tells of that. */
import { allSent, appendsOf, areAlike, goTo } from '../../parts/rules.ts';
import type { Message } from '../messages.ts';
import type { Hint } from '../store.ts';
import type { Cell } from '../versions.ts';
import { joined } from './dots.ts';
import type { Context, Move, Rule } from './step.ts';

/** What has outlived the processes of a node, as far as their steps show it. */
export interface Kept {
  readonly cells: Map<string, Cell>;
  /** Those that are on the disk for certain, and those that may be. */
  readonly hints: { readonly surely: Set<string>; readonly maybe: Set<string> };
  processes: number;
}

export function storing({ settings, demand }: Context, kept: Kept): Rule {
  // A later process may find more than was synced.
  const isExact = ++kept.processes === 1;
  const hints = new Map<string, Hint>();
  const offered = new Map<number, Hint | undefined>();
  /** For each sync under way, what follows from its end. */
  const underway: ((move: Move) => void)[] = [];
  const merged = (...cells: readonly (Cell | undefined)[]): Cell =>
    joined(
      cells.filter((cell) => cell !== undefined),
      settings,
    );
  const store = (key: string, cell: Cell): void => void kept.cells.set(key, merged(kept.cells.get(key), cell));

  return (move) => {
    const { before, state, cause, heard, timer } = move;
    if (before === state) starts(move);
    else if (cause.kind === 'sync') underway.shift()?.(move);
    const { length } = underway;
    if (heard !== undefined) hears(move, heard);
    if (state.role !== before.role) underway.push(() => {});
    demand(appendsOf(move) === underway.length - length, 'each change is written, and nothing else');
    if (before === state || timer === 'compare') offers(move);
    else if (timer?.startsWith('call')) offered.delete(Number(timer.split(' ')[1]));
    demand(state.hints === hints.size, 'a hint is kept until its node has stored all of it');
  };

  function starts(move: Move): void {
    for (const { to, body } of allSent(move, 'put')) hints.set(`${to} ${body.key}`, { ...body, to });
    const { surely, maybe } = kept.hints;
    // The process before may have died in a step that wrote one record.
    const wrong =
      [...surely].filter((name) => !hints.has(name)).length +
      [...hints.keys()].filter((name) => !maybe.has(name)).length;
    if (move.state.role === 'recovering') kept.cells.clear();
    else demand(wrong <= 1, 'hints outlive the process until they are delivered');
    surely.clear();
    for (const name of hints.keys()) maybe.add(name);
  }

  function offers(move: Move): void {
    const puts = allSent(move, 'put');
    demand(puts.length === hints.size, 'all hints are offered at each comparison');
    for (const { to, body } of puts) {
      const hint = hints.get(`${to} ${body.key}`);
      demand(areAlike(hint?.cell, body.cell), 'a hint holds all that was kept for its node');
      offered.set(body.id, hint);
    }
  }

  function hears(move: Move, heard: Message): void {
    if (heard.type === 'get') tells(move, heard.key);
    else if (heard.type === 'answer') delivered(heard.id);
    else if (heard.type === 'put' || heard.type === 'keep') {
      const durable = heard.type === 'keep' ? keep(heard) : () => store(heard.key, heard.cell);
      demand(move.sent.length === 0, 'nothing is acknowledged before it is on the disk');
      underway.push(({ sent }) => {
        durable();
        demand(goTo(sent, [move.peer]), 'what is on the disk is acknowledged');
      });
    } else if (heard.type === 'leaf' || (heard.type === 'recovery' && appendsOf(move) > 0))
      for (const [key, cell] of heard.cells) underway.push(() => store(key, cell));
  }

  function keep({ to, key, cell }: Hint): () => void {
    const name = `${to} ${key}`;
    const hint = { to, key, cell: merged(hints.get(name)?.cell, cell) };
    hints.set(name, hint);
    kept.hints.maybe.add(name);
    return () => hints.get(name) === hint && kept.hints.surely.add(name);
  }

  function delivered(id: number): void {
    const hint = offered.get(id);
    const name = `${hint?.to} ${hint?.key}`;
    if (hint === undefined || hints.get(name) !== hint) return;
    hints.delete(name);
    kept.hints.surely.delete(name);
    underway.push(() => underway.length === 0 && !hints.has(name) && kept.hints.maybe.delete(name));
  }

  function tells(move: Move, key: string): void {
    const told = allSent(move, 'answer')[0]?.body.cell;
    demand((told !== undefined) === (move.state.role === 'replica'), 'a node answers just when it has recovered');
    if (told === undefined) return;
    let held = kept.cells.get(key) ?? merged();
    for (const hint of hints.values()) if (hint.key === key) held = merged(held, hint.cell);
    demand(
      areAlike(told, held) || (!isExact && areAlike(told.context, merged(held, told).context)),
      'a node tells what it has stored',
    );
  }
}
