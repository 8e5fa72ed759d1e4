/**
 * Adds and removes nodes of a running cluster through the client port, in any world. Requests go to the leader, and a
 * change only counts once a quorum of the members reports it.
 *
 * A request that seems to have failed may still take effect: the reply can be lost, or the next leader can commit the
 * entry. So healing reverts every requested change, and only trusts a leader whose term is at least the highest term
 * contacted so far.
 */

import type { Membership, Reply } from '../model/target.ts';
import type { Evidence, Json, Nanos, NodeId, VariantSettings } from '../model/types.ts';
import type { Administration, Inspection } from './cluster.ts';

export interface Operator {
  readonly membership: Membership;
  readonly nodes: readonly NodeId[];
  readonly variant: VariantSettings;
  sleep(duration: Nanos): Promise<void>;
  inspect(node: NodeId): Promise<Inspection | undefined>;
  /** Sends a request to a node's client port. */
  ask(node: NodeId, body: Json, timeout: Nanos): Promise<Reply>;
  /** True once the world has shut down and no request can succeed. */
  closed(): boolean;
}

/** The description in `Cluster.can`. */
export const membershipMethod = 'sends join and leave requests to the leader, if the target supports them';

type Move = 'join' | 'leave';

const retryDelay: Nanos = 50_000_000;
const requestTimeout: Nanos = 500_000_000;

export function createAdministration(operator: Operator): Administration {
  const { membership, nodes, variant, sleep, inspect, ask, closed } = operator;
  const first = membership.first(nodes, variant);
  const members = new Set(first);
  /** The number of active faults that have changed each node's membership. */
  const moved = new Map<NodeId, number>();
  /** The highest term of any leader contacted so far. */
  let term = 0;

  const inspectAll = async (): Promise<readonly (readonly [NodeId, Inspection])[]> => {
    const seen = await Promise.all(nodes.map((node) => inspect(node)));
    return nodes.flatMap((node, index) => {
      const inspection = seen[index];
      return inspection === undefined ? [] : [[node, inspection] as const];
    });
  };

  const findLeader = async (): Promise<NodeId | undefined> => {
    let leader: NodeId | undefined;
    for (const [node, { leads }] of await inspectAll()) {
      if (leads === undefined || leads.term < term) continue;
      term = leads.term;
      leader = node;
    }
    return leader;
  };

  /** Describes the quorum that confirms the move, if any: a majority of the newest configuration that has one. */
  const confirm = async (node: NodeId, move: Move): Promise<string | undefined> => {
    const byVersion = new Map<number, { readonly members: readonly NodeId[]; readonly by: NodeId[] }>();
    for (const [by, { state }] of await inspectAll()) {
      const shown = membership.shown(state);
      if (shown?.members.includes(by) !== true) continue;
      const group = byVersion.get(shown.version) ?? { members: shown.members, by: [] };
      byVersion.set(shown.version, group);
      group.by.push(by);
    }
    const [latest] = [...byVersion]
      .filter(([, { members, by }]) => by.length > members.length / 2)
      .toSorted(([a], [b]) => b - a);
    if (latest === undefined) return undefined;
    const [, quorum] = latest;
    if (quorum.members.includes(node) !== (move === 'join')) return undefined;
    return `confirmed by ${quorum.by.join(' ')} (members: ${quorum.members.join(' ')})`;
  };

  /** Retries until the move is confirmed or `givenUp` returns true. */
  const requestMove = async (
    node: NodeId,
    move: Move,
    givenUp: () => boolean,
  ): Promise<Evidence & { asked: boolean }> => {
    let reason = 'the fault ended before the first attempt';
    let asked = false;
    while (!givenUp()) {
      const leader = await findLeader();
      if (leader === undefined) {
        reason = 'no leader found';
      } else {
        asked = true;
        const reply = await ask(leader, membership.request(move, node), requestTimeout);
        const answer = reply.kind === 'answer' ? membership.answer(reply.body) : { done: false, because: reply.reason };
        const confirmation = answer.done ? await confirm(node, move) : undefined;
        if (confirmation !== undefined)
          return { took: true, how: `${leader} let ${node} ${move}, ${confirmation}`, asked };
        reason = answer.done ? 'not confirmed by a quorum' : `request to ${leader} failed: ${answer.because}`;
      }
      await sleep(retryDelay);
    }
    return { took: false, how: `${node} could not ${move}: ${reason}`, asked };
  };

  const setMembership = (node: NodeId, move: Move): void => {
    if (move === 'join') members.add(node);
    else members.delete(node);
  };

  return {
    members: () => nodes.filter((node) => members.has(node)),
    settled: () => nodes.filter((node) => !moved.has(node)),
    async move(node, move, givenUp) {
      moved.set(node, (moved.get(node) ?? 0) + 1);
      setMembership(node, move);
      const { asked, ...evidence } = await requestMove(node, move, () => givenUp() || closed());
      const restore = async (): Promise<Evidence> => {
        const back = first.includes(node) ? 'join' : 'leave';
        setMembership(node, back);
        const { took, how } = asked
          ? await requestMove(node, back, closed)
          : { took: true, how: 'no request was sent' };
        const others = (moved.get(node) ?? 1) - 1;
        if (others > 0) moved.set(node, others);
        else if (took) moved.delete(node);
        return { took, how };
      };
      let healed: Promise<Evidence> | undefined;
      return {
        evidence,
        heal() {
          healed ??= restore();
          return healed;
        },
      };
    },
  };
}
