/** The clients of a database: where their writes go, and what they know of the members' roles. */

import { range } from 'es-toolkit';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { StepControls } from '#harness/core/model/steps';
import type { History, Invocation, Nanos, NodeId, Operation } from '#harness/core/model/types';
import { maxOf } from '#harness/core/util/sorted';
import { isOk, successesOf } from '../parts/history.ts';
import { callsOf, hasSucceeded } from '../parts/hooks.ts';
import { type Database, serversOf } from './options.ts';
import { claimsIn } from './rules/roles.ts';

/** Ends a loop, and resolves when its last request has. */
export type Stop = () => Promise<void>;

export interface Clients {
  /** After an operator has promoted a member, only that one counts. */
  members(): readonly NodeId[];
  /** The members that last said that they lead, in the order in which they began to. */
  claimants(): readonly NodeId[];
  /** The last of those. If there is none, the member that led before, or else the first. A database without leaders has its founder. */
  leader(): NodeId;
  /** The nodes to which an application would now send its writes. */
  entries(): readonly NodeId[];
  /** A write of a new number, at one of the entries. */
  addAt(position: number): Invocation;
  askRole(member: NodeId): Promise<Operation>;
  followRoles(): Stop;
  keepWriting(): Stop;
  /** Creates the set again while writes fail, as an application does at its start. A fault may have lost it. */
  keepPreparing(): Stop;
  /** The writes that were sent since then, and acknowledged. */
  acknowledgedSince(time: Nanos): Operation[];
}

const leastWriters = 3;
const pauses = {
  write: milliseconds(100),
  failedWrite: milliseconds(250),
  role: milliseconds(400),
  prepare: seconds(2),
};

export function clientsOf(controls: StepControls, database: Database): Clients {
  const { send, soFar } = controls;
  const { gateways, writesAnywhere } = database;
  const claiming = new Set<NodeId>();
  let lastLeader = claimsIn(soFar()).at(-1)?.node ?? (database.members[0] as NodeId);
  let lastValue = maxOf([0, ...addsIn(soFar()).map(({ input }) => Number(input))]);

  function members(): readonly NodeId[] {
    const promoted = promotedIn(soFar());
    return promoted === undefined ? database.members : [promoted];
  }
  const claimants = (): NodeId[] => [...claiming].filter((node) => members().includes(node));
  // Among equals, the one that starts first is often set up in another way, to found the cluster.
  const founder = serversOf(database).find((node) => database.members.includes(node)) as NodeId;
  const leader = (): NodeId => promotedIn(soFar()) ?? (database.leaderName === undefined ? founder : lastLeader);
  function entries(): readonly NodeId[] {
    // An operator who promotes a replica also points the application at it.
    if (promotedIn(soFar()) !== undefined) return members();
    if (gateways.length > 0) return gateways;
    if (writesAnywhere) return members();
    return claimants().length > 0 ? claimants() : [lastLeader];
  }
  function addAt(position: number): Invocation {
    const nodes = entries();
    return { action: 'add', input: ++lastValue, node: nodes[position % nodes.length] as NodeId };
  }
  async function askRole(node: NodeId): Promise<Operation> {
    const endPoll = controls.cluster.beginPoll?.('`getRole`');
    const answer = await send({ action: 'getRole', input: null, node });
    endPoll?.();
    if (answer.completion.output === 'leader') claiming.add(node);
    else claiming.delete(node);
    lastLeader = [...claiming].at(-1) ?? lastLeader;
    return answer;
  }
  const positions = range(Math.max(leastWriters, gateways.length, writesAnywhere ? database.members.length : 0));
  return {
    members,
    claimants,
    leader,
    entries,
    addAt,
    askRole,
    followRoles: () => repeat(controls, database.members, (node) => askRole(node).then(() => pauses.role)),
    keepWriting: () =>
      repeat(controls, positions, async (position) =>
        isOk(await send(addAt(position))) ? pauses.write : pauses.failedWrite,
      ),
    keepPreparing: () =>
      repeat(controls, [undefined], async () => {
        const last = addsIn(soFar()).findLast(({ returnedAt }) => returnedAt !== undefined);
        if (last !== undefined && !isOk(last)) await send(preparationAt(leader()));
        return pauses.prepare;
      }),
    acknowledgedSince: (time) => successesOf(soFar(), 'add').filter(({ calledAt }) => calledAt >= time),
  };
}

export const preparationAt = (node: NodeId): Invocation => ({ action: 'prepare', input: null, node, isPatient: true });

export const addsIn = ({ operations }: History): Operation[] => operations.filter(({ action }) => action === 'add');

const promotedIn = (history: History): NodeId | undefined => callsOf(history, 'promote').find(hasSucceeded)?.nodes[0];

/** Runs one loop for each item. @param act resolves to the pause before its next turn */
function repeat<Item>({ sleep }: StepControls, items: readonly Item[], act: (item: Item) => Promise<Nanos>): Stop {
  const stopped = Promise.withResolvers<void>();
  let isRunning = true;
  const loops = items.map(async (item) => {
    while (isRunning) await Promise.race([sleep(await act(item)), stopped.promise]);
  });
  return async () => {
    isRunning = false;
    stopped.resolve();
    await Promise.all(loops);
  };
}
