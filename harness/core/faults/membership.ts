/**
 * The operator who has nodes join and leave a running cluster: asks whoever leads, and believes only what a quorum of the
 * members then says of itself. The same in every world, over the clients' port.
 *
 * Nobody may know what became of a wish. An answer is lost, a leader falls with the change in its log,
 * and the next one commits it after all. So whoever was asked to move is brought back though it never seemed to have moved,
 * and only a leader of at least the term that was last asked can say that it is.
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
  /** Asks at a node's client port. */
  ask(node: NodeId, body: Json, timeout: Nanos): Promise<Reply>;
  /** The world is gone, and nobody will ever answer. */
  closed(): boolean;
}

/** For `Cluster.can`. */
export const membershipMeans = 'an operator asks whoever leads, where the target has members to change';

type Move = 'join' | 'leave';

/** Between two attempts, and for one of them. */
const pause: Nanos = 50_000_000;
const attempt: Nanos = 500_000_000;

export function createAdministration(operator: Operator): Administration {
  const { membership, nodes, variant, sleep, inspect, ask, closed } = operator;
  const first = membership.first(nodes, variant);
  const members = new Set(first);
  /** How many faults keep each from where it began. */
  const moved = new Map<NodeId, number>();
  /** The latest in which anybody was asked. */
  let term = 0;

  const lookRound = async (): Promise<readonly (readonly [NodeId, Inspection])[]> => {
    const seen = await Promise.all(nodes.map((node) => inspect(node)));
    return nodes.flatMap((node, index) => {
      const inspection = seen[index];
      return inspection === undefined ? [] : [[node, inspection] as const];
    });
  };

  const findLeader = async (): Promise<NodeId | undefined> => {
    let leader: NodeId | undefined;
    for (const [node, { leads }] of await lookRound()) {
      if (leads === undefined || leads.term < term) continue;
      term = leads.term;
      leader = node;
    }
    return leader;
  };

  /** In words, who says that the node is a member, or none: more than half of the latest members that so many know of. */
  const confirm = async (node: NodeId, move: Move): Promise<string | undefined> => {
    const known = new Map<number, { readonly members: readonly NodeId[]; readonly by: NodeId[] }>();
    for (const [by, { state }] of await lookRound()) {
      const shown = membership.shown(state);
      if (shown?.members.includes(by) !== true) continue;
      const same = known.get(shown.version) ?? { members: shown.members, by: [] };
      known.set(shown.version, same);
      same.by.push(by);
    }
    const [latest] = [...known]
      .filter(([, { members, by }]) => by.length > members.length / 2)
      .toSorted(([one], [other]) => other - one);
    if (latest === undefined) return undefined;
    const [, said] = latest;
    if (said.members.includes(node) !== (move === 'join')) return undefined;
    return `${said.by.join(' ')} say that the members are ${said.members.join(' ')}`;
  };

  /** Asks until it is so. At each turn it is looked whether to go on. */
  const bring = async (node: NodeId, move: Move, givenUp: () => boolean): Promise<Evidence & { asked: boolean }> => {
    let because = 'there was no time for it';
    let asked = false;
    while (!givenUp()) {
      const leader = await findLeader();
      if (leader === undefined) {
        because = 'nobody led';
      } else {
        asked = true;
        const reply = await ask(leader, membership.request(move, node), attempt);
        const answer = reply.kind === 'answer' ? membership.answer(reply.body) : { done: false, because: reply.reason };
        const said = answer.done ? await confirm(node, move) : undefined;
        if (said !== undefined) return { took: true, how: `${leader} let ${node} ${move}, and ${said}`, asked };
        because = answer.done ? 'no quorum of the members said so' : `${leader} said: ${answer.because}`;
      }
      await sleep(pause);
    }
    return { took: false, how: `${node} could not ${move}: ${because}`, asked };
  };

  const place = (node: NodeId, move: Move): void => {
    if (move === 'join') members.add(node);
    else members.delete(node);
  };

  return {
    members: () => nodes.filter((node) => members.has(node)),
    settled: () => nodes.filter((node) => !moved.has(node)),
    async move(node, move, givenUp) {
      moved.set(node, (moved.get(node) ?? 0) + 1);
      place(node, move);
      const { asked, ...evidence } = await bring(node, move, () => givenUp() || closed());
      const goBack = async (): Promise<Evidence> => {
        const back = first.includes(node) ? 'join' : 'leave';
        place(node, back);
        const { took, how } = asked ? await bring(node, back, closed) : { took: true, how: 'nobody was asked' };
        const others = (moved.get(node) ?? 1) - 1;
        if (others > 0) moved.set(node, others);
        else if (took) moved.delete(node);
        return { took, how };
      };
      let healed: Promise<Evidence> | undefined;
      return {
        evidence,
        heal() {
          healed ??= goBack();
          return healed;
        },
      };
    },
  };
}
