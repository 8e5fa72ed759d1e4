/** Keeps watches open during a round. Each resumes at any node, where the last one ended or a little before. */

import { isOk } from '#harness/core/measure/outcomes';
import type { Json, NodeId, Operation } from '#harness/core/model/types';
import type { Random } from '#harness/core/util/random';
import { timeUpTo } from '../draws.ts';
import type { PlayState } from './state.ts';

/** An event in the output of the operation `watch`. */
export type Received = { readonly key: string; readonly value: Json; readonly version: number };

export const receivedBy = (one: Operation): readonly Received[] =>
  one.action === 'watch' && isOk(one) ? (one.completion.output as readonly Received[]) : [];

/** A store that compacts its history may serve only its newest versions. Watches that go back try the edge of those. */
const recentVersions = 8;
const shares = { untilRoundEnds: 0.15, goesBack: 0.25, startsAtPresent: 0.05 };
/** In multiples of `reactsWithin`. */
const times = { longestWatch: 10, pause: 0.1, afterFailure: 0.25, lastEvents: 0.1 };

interface Watcher {
  readonly number: number;
  readonly random: Random;
  /** The open watch. */
  current?: { readonly node: NodeId; close(): void } | undefined;
  /** The node at which it must resume. */
  movesTo?: NodeId | undefined;
}

export class Watchers {
  /** The version that each watcher needs next. They keep it from round to round. */
  readonly #next = new Map<number, number>();
  /** The newest versions that any watch has received, ascending. */
  #recent: number[] = [];
  #watchers: readonly Watcher[] = [];

  /** Starts one watcher more than there are nodes. Returns a function that ends them, once the last events have had time to arrive. */
  start(search: PlayState, nodes: readonly NodeId[], random: Random): () => Promise<void> {
    let close = (): void => {};
    const round = { isOver: false, end: new Promise<void>((resolve) => (close = resolve)) };
    this.#watchers = Array.from({ length: nodes.length + 1 }, (_, number) => ({
      number,
      random: random.split(`watcher ${number}`),
    }));
    const ended = Promise.allSettled(
      this.#watchers.map(async (watcher) => {
        while (!round.isOver) await this.#watchOnce(search, watcher, nodes, round.end);
      }),
    );
    return async () => {
      await search.sleep(times.lastEvents * search.generation.reactsWithin).finally(() => {
        round.isOver = true;
        close();
      });
      for (const result of await ended) if (result.status === 'rejected') throw result.reason;
    };
  }

  /**
   * Has one watcher that is at another node resume at one of these, after it has had time for the newest events. It thus asks a
   * node that is behind for a version that the node does not know yet, and stays while the node catches up.
   */
  async moveTo({ sleep, generation }: PlayState, away: readonly NodeId[]): Promise<void> {
    const node = away.find((one) => generation.watches?.nodes.includes(one));
    if (node === undefined) return;
    await sleep(times.lastEvents * generation.reactsWithin);
    const watcher = this.#watchers.find(({ current }) => current !== undefined && !away.includes(current.node));
    if (watcher === undefined) return;
    watcher.movesTo = node;
    watcher.current?.close();
    await sleep(times.lastEvents * generation.reactsWithin);
  }

  async #watchOnce(
    search: PlayState,
    watcher: Watcher,
    nodes: readonly NodeId[],
    roundEnd: Promise<void>,
  ): Promise<void> {
    const { send, sleep, generation, tally } = search;
    const { reactsWithin } = generation;
    const { number, random, movesTo } = watcher;
    watcher.movesTo = undefined;
    const node = movesTo ?? random.pick(nodes);
    const from = movesTo === undefined ? this.#firstVersionOf(number, random) : (this.#next.get(number) ?? null);
    const length = times.pause * reactsWithin + timeUpTo(random, times.longestWatch * reactsWithin);
    const isLong = movesTo !== undefined || random.chance(shares.untilRoundEnds);
    const closed = new Promise<void>((close) => (watcher.current = { node, close }));
    const until = Promise.race([roundEnd, closed, ...(isLong ? [] : [sleep(length)])]);
    const watch = await send({ action: 'watch', input: from, node, until });
    watcher.current = undefined;
    const versions = receivedBy(watch).map(({ version }) => version);
    tally.count('watches', versions.length > 0 ? 'withEvents' : 'silent');
    this.#recent = [...new Set([...this.#recent, ...versions])].sort((a, b) => a - b).slice(-recentVersions);
    // After a watch without events, the store may no longer have that version.
    const next =
      versions.length > 0 ? (versions.at(-1) as number) + 1 : this.#recent.find((version) => version > (from ?? 0));
    if (next !== undefined) this.#next.set(number, next);
    if (watcher.movesTo !== undefined) return;
    await Promise.race([
      roundEnd,
      sleep(random.unit() * reactsWithin * (versions.length > 0 ? times.pause : times.afterFailure)),
    ]);
  }

  #firstVersionOf(watcher: number, random: Random): number | null {
    if (this.#recent.length === 0 || random.chance(shares.startsAtPresent)) return null;
    const next = this.#next.get(watcher);
    return next === undefined || random.chance(shares.goesBack) ? random.pick(this.#recent) : next;
  }
}
