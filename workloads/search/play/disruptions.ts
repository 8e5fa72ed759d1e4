/** The faults that the steps of a round have left in place. */

import type { NodeId } from '#harness/core/model/types';
import { assert } from '#harness/core/util/errors';

export interface Disruption {
  /** An `outage` takes its nodes away. Under a fault of `links`, they still take part. `own` is one of the contract's faults. */
  readonly kind: 'outage' | 'links' | 'own';
  readonly nemesis: string;
  readonly nodes: readonly NodeId[];
  /** The clause that reports the end of the fault. Default: a clause such as "n1 returns". */
  readonly end?: string;
  heal(): Promise<void>;
}

/** The nemeses under which a node runs on, and may go on leading, although it may not be able to do its work. */
export const isImpairment = (nemesis: string): boolean =>
  ['disk-slow', 'disk-full', 'cpu', 'pause-process', 'kill-process'].includes(nemesis);

/** The nodes that these have taken away, but whose processes still take requests, now or when they resume. */
export const runningAmong = (disruptions: readonly Disruption[]): NodeId[] =>
  disruptions
    .filter(({ nemesis }) => ['partition', 'pause'].includes(nemesis) || isImpairment(nemesis))
    .flatMap(({ nodes }) => nodes);

export class Disruptions {
  /** The nodes whose outage has ended, the latest last. */
  readonly returned: NodeId[] = [];
  readonly #all = new Set<Disruption>();
  readonly #heals = new Map<Disruption, Promise<void>>();

  add(disruption: Disruption): void {
    assert(!this.#heals.has(disruption), 'a fault that was healed does not begin again');
    this.#all.add(disruption);
  }

  /** The disruptions whose heal has not begun, the oldest first. */
  get active(): Disruption[] {
    return [...this.#all].filter((one) => !this.#heals.has(one));
  }

  /** The nodes that have left, the longest away first. */
  get away(): NodeId[] {
    return [...new Set(this.active.filter(({ kind }) => kind === 'outage').flatMap(({ nodes }) => nodes))];
  }

  /** Lists the disruptions of a node, including those that are being healed. */
  at(node: NodeId): Disruption[] {
    return [...this.#all].filter(({ nodes }) => nodes.includes(node));
  }

  isReturning(node: NodeId): boolean {
    return this.at(node).some((one) => this.#heals.has(one));
  }

  /** Heals them together, except that a paused node resumes first, so that it sees what is then delivered. */
  async end(disruptions: readonly Disruption[]): Promise<void> {
    const resumed = disruptions.filter(({ nemesis }) => nemesis === 'pause').map((one) => this.#heal(one, []));
    await Promise.all(disruptions.map((one) => this.#heal(one, resumed)));
  }

  /** Resolves when the heals that have begun are over. */
  async settle(): Promise<void> {
    await Promise.all(this.#heals.values());
  }

  #heal(disruption: Disruption, earlier: readonly Promise<void>[]): Promise<void> {
    assert(this.#all.has(disruption) || this.#heals.has(disruption), 'only a fault of this round is healed');
    const perform = async (): Promise<void> => {
      await Promise.all(earlier);
      await disruption.heal();
      this.#all.delete(disruption);
      this.returned.push(...disruption.nodes);
    };
    const healing = this.#heals.get(disruption) ?? perform();
    this.#heals.set(disruption, healing);
    return healing;
  }
}
