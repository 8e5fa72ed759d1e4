/** How nodes compare their hash trees, and when one whose disk was empty has recovered. */

import type { NodeId } from '../../../../harness/core/model/types.ts';
import { allSent, areAlike, goTo, timerOf } from '../../parts/rules.ts';
import type { Cells } from '../messages.ts';
import type { Context, Move, Rule } from './step.ts';
import type { Kept } from './storing.ts';

const firstLeaf = 64;

export function comparing({ settings, demand, homes, leaves }: Context, { cells }: Kept): Rule {
  return (move) => {
    const { before, state, heard, timer, peer } = move;
    const sums = allSent(move, 'compare');
    if (before === state || timer === 'compare') {
      demand(
        timerOf(move, 'compare') === settings.compareMs * 1e6 && sums.length === Number(settings.compares),
        'a node compares as often as the settings say',
      );
      demand(
        sums.every(({ to, body }) => to !== move.node && body.sum === state.sums[to]),
        'it begins with the root, and with another node',
      );
    }
    const leaf = allSent(move, 'leaf')[0]?.body;
    if (heard?.type === 'compare') {
      if (heard.place === 1)
        demand((sums.length === 0) === (heard.sum === state.sums[peer]), 'it goes on just where the sums differ');
      const below = sums.map(({ body }) => body.place - 2 * heard.place);
      if (move.sent.length > 0)
        demand(
          heard.place < firstLeaf ? areAlike(below, [0, 1]) : leaf?.back === true,
          'both halves are compared, down to a leaf',
        );
    }
    if (heard?.type === 'leaf')
      demand(leaf?.back === (heard.back ? false : undefined), 'the cells of a leaf go there and back');
    if (leaf !== undefined) tells(peer, leaf.cells, leaf.place);
    if (heard?.type === 'recover') tells(peer, allSent(move, 'recovery')[0]?.body.cells ?? []);
  };

  function tells(peer: NodeId, told: Cells, place?: number): void {
    const keys = told.map(([key]) => key);
    for (const key of keys) if (place !== undefined && !leaves.has(key)) leaves.set(key, place);
    const belongs = (key: string) =>
      homes.get(key)?.includes(peer) && (place === undefined || leaves.get(key) === place);
    demand(
      keys.every(belongs) && [...cells.keys()].filter(belongs).every((key) => keys.includes(key)),
      'a node is given the keys that it has asked for and keeps',
    );
  }
}

export function recovering({ settings, demand, nodes }: Context): Rule {
  const [empty, givers, told] = [new Set<NodeId>(), new Set<NodeId>(), new Set<NodeId>()];
  const others = nodes.length - 1;
  /** Answers, by the sync with which all of their cells are on the disk. */
  const awaited = new Map<unknown, Move>();
  let life: string | undefined;

  return (move) => {
    const { before, state, heard, cause, timer } = move;
    const asked = allSent(move, 'recover');
    if (before.role === 'replica') return demand(asked.length === 0, 'a node recovers once');
    life ??= asked[0]?.body.life;
    if (heard?.type === 'recover') empty.add(move.peer);
    if (heard?.type === 'recovery' && heard.life === life)
      awaited.set(heard.cells.length === 0 ? cause : move.disk.at(-1), move);
    const isAnswered = count(awaited.get(cause.kind === 'sync' ? cause.call : cause));
    const isNew = empty.size === others || (told.size === others && state.keys === 0);
    // Of the W that stored a write, W - 1 are among the others.
    const isWhole = isNew || givers.size === others || givers.size + settings.write - 1 > others;
    demand(
      (state.role === 'replica') === (isWhole && (isAnswered || timer === 'recover')),
      'a node has recovered just when enough others have told it what they keep',
    );
    if (state.role === 'recovering' && (before === state || timer === 'recover'))
      demand(
        goTo(
          asked,
          nodes.filter((node) => node !== move.node && !givers.has(node)),
        ),
        'it asks those that have not',
      );
  };

  function count(answer: Move | undefined): boolean {
    if (answer?.heard?.type !== 'recovery') return false;
    (answer.heard.isRecovered ? givers : empty).add(answer.peer);
    told.add(answer.peer);
    return true;
  }
}
