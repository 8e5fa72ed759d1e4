/** Follows which node leads. The history samples that only now and then, so a step that waits for a leader also asks by itself. */

import type { Inspection } from '#harness/core/faults/cluster';
import { milliseconds } from '#harness/core/model/define';
import type { StepControls } from '#harness/core/model/steps';
import type { History, Nanos, NodeId } from '#harness/core/model/types';

/** A node's claim, in the history, to a term that another node had claimed before. */
export interface SecondClaim {
  readonly node: NodeId;
  readonly since: Nanos;
  /** Whether the node still leads in that term. */
  stands(): boolean;
}

export interface Leaders {
  /** The one of these nodes that is now seen to lead, unless a later term has had a leader. */
  among(nodes: readonly NodeId[]): NodeId | undefined;
  /** Waits until one of them leads. Resolves to undefined after `limit`, or at once if the service names no leaders. */
  awaitAmong(nodes: readonly NodeId[], limit: Nanos): Promise<NodeId | undefined>;
  /** Reports that the node may just have changed its role. If `awaitAmong` waits for the node, it is inspected now. */
  suspect(node: NodeId): void;
  /** The times after `time` at which a new leader was first seen. */
  changesSince(time: Nanos): Nanos[];
  /** A standing second claim of one of these nodes. Each is returned only once. */
  takeSecondClaim(nodes: readonly NodeId[]): SecondClaim | undefined;
  /** Drops the claim of a node that has been crashed or paused. */
  forget(node: NodeId): void;
}

export const reportsLeaders = ({ observations }: History): boolean =>
  observations.some(({ leads }) => leads !== undefined);

const pollInterval = milliseconds(20);

export function followLeaders({ cluster, soFar, now, sleep, observe }: StepControls): Leaders {
  /** The term of each node that claims to lead, with the newest claim last. */
  const claims = new Map<NodeId, number>();
  const claimants = new Map<number, NodeId[]>();
  const secondClaims = new Map<NodeId, SecondClaim>();
  const asking = new Set<NodeId>();
  let waiting: { readonly nodes: readonly NodeId[]; wake(): void } | undefined;
  let latestTerm: number | undefined;
  /** The last term that its leader showed as soon as a step asked it. */
  let promptTerm: number | undefined;
  let seen = 0;
  const changes: Nanos[] = [];

  function learn(node: NodeId, leads: Inspection['leads'], at: Nanos): void {
    if (leads === undefined) {
      claims.delete(node);
      return;
    }
    const term = leads.termless ? 0 : leads.term;
    if (leads.termless ? !claims.has(node) : term > (latestTerm ?? term)) changes.push(at);
    claims.set(node, term);
    latestTerm = Math.max(latestTerm ?? term, term);
  }
  function addClaimant(node: NodeId, term: number, since: Nanos): void {
    const earlier = claimants.get(term) ?? [];
    if (earlier.includes(node)) return;
    claimants.set(term, [...earlier, node]);
    if (earlier.length === 0) return;
    function stands(): boolean {
      catchUp();
      return claims.get(node) === term;
    }
    secondClaims.set(node, { node, since, stands });
  }
  function catchUp(): void {
    const { observations } = soFar();
    for (const { node, leads, at } of observations.slice(seen)) {
      learn(node, leads, at);
      if (leads !== undefined && !leads.termless) addClaimant(node, leads.term, at);
    }
    seen = observations.length;
  }
  function among(nodes: readonly NodeId[]): NodeId | undefined {
    catchUp();
    return [...claims.keys()].findLast((node) => nodes.includes(node) && claims.get(node) === latestTerm);
  }
  // The error can be ignored here, because the history's periodic samples report a broken `inspect`.
  const inspect = (node: NodeId): Promise<Inspection | undefined> => cluster.inspect(node).catch(() => undefined);

  /**
   * The step may end a new leader before the next periodic sample, and a second leader of its term would then pass. The check of
   * that believes a leader only after two samples. A known term is left out, because some status pages lag behind, unless the page
   * did not lag for the first leader of that term.
   */
  async function recordIfNew(node: NodeId, first: Inspection): Promise<void> {
    const { leads } = first;
    if (leads === undefined || leads.termless) return;
    const isNew = leads.term > (latestTerm ?? 0);
    if (!isNew && leads.term !== promptTerm) return;
    promptTerm = leads.term;
    observe(node, first);
    const second = await inspect(node);
    if (second !== undefined) observe(node, second);
  }
  async function ask(node: NodeId): Promise<void> {
    asking.add(node);
    const inspection = await inspect(node);
    catchUp();
    if (inspection !== undefined) await recordIfNew(node, inspection);
    asking.delete(node);
    learn(node, inspection?.leads, now());
    waiting?.wake();
  }
  return {
    among,
    async awaitAmong(nodes, limit) {
      const deadline = now() + limit;
      while (among(nodes) === undefined && latestTerm !== undefined && now() < deadline) {
        await new Promise<void>((wake) => {
          waiting = { nodes, wake };
          void sleep(pollInterval).then(wake);
        });
      }
      waiting = undefined;
      return among(nodes);
    },
    suspect(node) {
      if (waiting?.nodes.includes(node) && !asking.has(node)) void ask(node);
    },
    changesSince(time) {
      catchUp();
      return changes.filter((at) => at > time);
    },
    takeSecondClaim(nodes) {
      catchUp();
      const claim = [...secondClaims.values()].find(({ node, stands }) => nodes.includes(node) && stands());
      if (claim !== undefined) secondClaims.delete(claim.node);
      return claim;
    },
    forget(node) {
      catchUp();
      claims.delete(node);
    },
  };
}

/** For a contract that finds its primary by itself. */
export function followPrimary({ within }: StepControls, primary: () => NodeId): Leaders {
  const among = (nodes: readonly NodeId[]): NodeId | undefined => nodes.find((node) => node === primary());
  return {
    among,
    awaitAmong: (nodes, limit) => within(limit, () => among(nodes)),
    suspect() {},
    changesSince: () => [],
    takeSecondClaim: () => undefined,
    forget() {},
  };
}
