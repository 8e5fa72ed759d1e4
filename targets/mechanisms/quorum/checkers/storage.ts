/** Protocol rules for storage: a node's own cells, its hints for other nodes, and its responses to reads. */
import { allSent, appendsOf, areSentTo, jsonEquals } from '../../parts/rules.ts';
import type { Message } from '../messages.ts';
import type { Hint } from '../store.ts';
import type { Cell } from '../versions.ts';
import { mergeCells } from './dots.ts';
import type { Context, Rule, RuleStep } from './step.ts';

/** The state that survives a node's restarts, as inferred from its steps. */
export interface DurableState {
  readonly cells: Map<string, Cell>;
  /** The hints that are certainly durable, and those that may be. */
  readonly hints: { readonly surely: Set<string>; readonly maybe: Set<string> };
  processes: number;
}

export function storageRules({ settings, demand }: Context, kept: DurableState): Rule {
  // After a restart, a process may recover more than was synced.
  const isExact = ++kept.processes === 1;
  const hints = new Map<string, Hint>();
  const offered = new Map<number, Hint | undefined>();
  /** The check to run when each pending sync completes. */
  const pendingSyncs: ((step: RuleStep) => void)[] = [];
  const merged = (...cells: readonly (Cell | undefined)[]): Cell =>
    mergeCells(
      cells.filter((cell) => cell !== undefined),
      settings,
    );
  const store = (key: string, cell: Cell): void => void kept.cells.set(key, merged(kept.cells.get(key), cell));

  return (step) => {
    const { before, state, cause, received, timer } = step;
    if (before === state) checkStart(step);
    else if (cause.kind === 'sync') pendingSyncs.shift()?.(step);
    const { length } = pendingSyncs;
    if (received !== undefined) checkReceived(step, received);
    if (state.role !== before.role) pendingSyncs.push(() => {});
    demand(appendsOf(step) === pendingSyncs.length - length, 'exactly one record must be written per change');
    if (before === state || timer === 'compare') checkHandoff(step);
    else if (timer?.startsWith('call')) offered.delete(Number(timer.split(' ')[1]));
    demand(state.hints === hints.size, 'a hint must be kept until its target has stored all of it');
  };

  function checkStart(step: RuleStep): void {
    for (const { to, body } of allSent(step, 'put')) hints.set(`${to} ${body.key}`, { ...body, to });
    const { surely, maybe } = kept.hints;
    // The previous process may have crashed in a step that wrote one record.
    const wrong =
      [...surely].filter((name) => !hints.has(name)).length +
      [...hints.keys()].filter((name) => !maybe.has(name)).length;
    if (step.state.role === 'recovering') kept.cells.clear();
    else demand(wrong <= 1, 'undelivered hints must survive a restart');
    surely.clear();
    for (const name of hints.keys()) maybe.add(name);
  }

  function checkHandoff(step: RuleStep): void {
    const puts = allSent(step, 'put');
    demand(puts.length === hints.size, 'all hints must be offered in every anti-entropy round');
    for (const { to, body } of puts) {
      const hint = hints.get(`${to} ${body.key}`);
      demand(jsonEquals(hint?.cell, body.cell), 'a hint must contain every write kept for its target');
      offered.set(body.id, hint);
    }
  }

  function checkReceived(step: RuleStep, received: Message): void {
    if (received.type === 'get') checkRead(step, received.key);
    else if (received.type === 'answer') delivered(received.id);
    else if (received.type === 'put' || received.type === 'keep') {
      const durable = received.type === 'keep' ? keep(received) : () => store(received.key, received.cell);
      demand(step.sent.length === 0, 'a write must not be acknowledged before it is durable');
      pendingSyncs.push(({ sent }) => {
        durable();
        demand(areSentTo(sent, [step.peer]), 'a durable write must be acknowledged');
      });
    } else if (received.type === 'leaf' || (received.type === 'recovery' && appendsOf(step) > 0))
      for (const [key, cell] of received.cells) pendingSyncs.push(() => store(key, cell));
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
    pendingSyncs.push(() => pendingSyncs.length === 0 && !hints.has(name) && kept.hints.maybe.delete(name));
  }

  function checkRead(step: RuleStep, key: string): void {
    const returned = allSent(step, 'answer')[0]?.body.cell;
    demand(
      (returned !== undefined) === (step.state.role === 'replica'),
      'a node must serve reads if and only if it has recovered',
    );
    if (returned === undefined) return;
    let expected = kept.cells.get(key) ?? merged();
    for (const hint of hints.values()) if (hint.key === key) expected = merged(expected, hint.cell);
    demand(
      jsonEquals(returned, expected) || (!isExact && jsonEquals(returned.context, merged(expected, returned).context)),
      'a node must return what it has stored',
    );
  }
}
