/** The faults that meet a set whose members agree: one replica, another node, or the primary with what an operator then does. */

import { milliseconds } from '#harness/core/model/define';
import type { InjectedFault } from '#harness/core/model/steps';
import type { NodeId } from '#harness/core/model/types';
import { aimedAt, type FaultChoice, onEach } from '#workloads/search/faults';
import { failsOverByItself, type Promises } from '../options.ts';
import { promote, writeAtPrimary } from '../scenarios/failovers.ts';
import { type ReplicaSet, whileWritingElsewhere } from '../scenarios/replica-set.ts';
import { lossesOfPrimary, shardOutage } from '../witnesses.ts';
import { crashesOf, type Overlaps, otherNodesOf, wasPrimaryReplaced } from './overlaps.ts';
import type { Routing } from './routing.ts';

export const tears = ({ repairsTornWrites }: Promises): string[] => (repairsTornWrites ? ['torn-write'] : []);

const replicasBeside = ({ faultRandom, members }: ReplicaSet, primary: NodeId): NodeId[] =>
  faultRandom.shuffle(members.filter((node) => node !== primary));

/** Without `rejoins`, a member may restart in the role that its config file gives it. So members restart only under the first primary. */
export function faultChoices(set: ReplicaSet, routing: Routing, overlaps: Overlaps): FaultChoice[] {
  const { promises } = set;
  const ofAll = promises.survives === undefined ? [] : onEach(overlaps.controls, crashesOf(promises), ['all']);
  const ofMembers = [...replicaChoices(set, routing), ...primaryChoices(set, routing, overlaps), ...ofAll];
  const ofOthers = onEach(set, ['pause', 'kill'], otherNodesOf(set));
  if (promises.rejoins) return [...ofMembers, ...ofOthers];
  const isRestart = ({ kind, restarts }: FaultChoice): boolean => restarts === true || kind === 'restart';
  const underFirstPrimary = (choice: FaultChoice): FaultChoice => ({
    ...choice,
    inject: async (options) => (isRestart(choice) && wasPrimaryReplaced(set) ? undefined : choice.inject(options)),
  });
  return [...ofMembers.map(underFirstPrimary), ...ofOthers];
}

function replicaChoices(set: ReplicaSet, routing: Routing): FaultChoice[] {
  const { promises, members, tryInject } = set;
  const crashKinds = ['kill', ...tears(promises)];
  return ['partition', 'pause', ...crashKinds].flatMap((kind) =>
    members.slice(1).map((_, position) => ({
      kind,
      restarts: crashKinds.includes(kind),
      inject() {
        const replicas = members.filter((node) => node !== routing.primary);
        return tryInject(kind, aimedAt(kind, replicas[position] as NodeId));
      },
    })),
  );
}

function primaryChoices(set: ReplicaSet, routing: Routing, overlaps: Overlaps): FaultChoice[] {
  const { promises, has } = set;
  const canRejoin = has('rejoin') || promises.rejoins === true;
  const choices: FaultChoice[] = [];
  if (canRejoin) {
    for (const kind of lossesOfPrimary) choices.push({ kind: 'failover', inject: () => failOver(set, routing, kind) });
  }
  if (canRejoin && has('writeElsewhere'))
    choices.push({ kind: shardOutage, inject: () => failOverBesideOthers(set, routing) });
  if (promises.toleratesRestart && (canRejoin || !failsOverByItself(set)))
    choices.push({ kind: 'restart', inject: () => restart(set, routing) });
  if (has('switchover')) choices.push({ kind: 'switchover', inject: () => switchOver(set, routing) });
  return choices.map(({ kind, inject }) => ({
    kind,
    hitsPrimary: true,
    async inject() {
      // Earlier steps of a steps file may have left two nodes that claim the role.
      const wasFollowing = await overlaps.stopFollowing();
      if (wasFollowing) routing.primary = await set.primary();
      return inject();
    },
  }));
}

async function failOver(set: ReplicaSet, routing: Routing, kind: string): Promise<InjectedFault> {
  const former = routing.primary;
  const replicas = replicasBeside(set, former);
  routing.former = former;
  const { since, heal } = await set.inject(kind, aimedAt(kind, former));
  await promote(set, replicas);
  routing.primary = await set.primary(replicas);
  return {
    since,
    async heal() {
      // An operator lets no write reach a former primary until it has rejoined, not even through a gateway.
      routing.isHeld = set.has('rejoin');
      if (routing.isHeld) await set.within(set.patience, () => routing.inFlight === 0);
      await heal();
      await rejoin(set, former, routing.primary);
      routing.isHeld = false;
    },
  };
}

/** Other faults may hit the gateways too, so only this one comes with writes to another shard. */
async function failOverBesideOthers(set: ReplicaSet, routing: Routing): Promise<undefined> {
  await whileWritingElsewhere(set, async () => {
    const loss = await failOver(set, routing, set.faultRandom.pick(lossesOfPrimary));
    await loss.heal();
    return 'the primary was lost';
  });
}

/** The primary restarts before anybody asks for a failover. */
async function restart(set: ReplicaSet, routing: Routing): Promise<undefined> {
  const former = routing.primary;
  await (await set.inject('kill', { target: former })).heal();
  routing.primary = await writeAtPrimary(set);
  if (routing.primary !== former) await rejoin(set, former, routing.primary);
}

/** The primary hands over to a replica that has just been paused, and so is behind. */
async function switchOver(set: ReplicaSet, routing: Routing): Promise<undefined> {
  const successor = set.faultRandom.pick(replicasBeside(set, routing.primary));
  const paused = await set.inject('pause', { target: successor });
  await set.sleep(milliseconds(100));
  await paused.heal();
  const handOver = (): Promise<unknown> =>
    set.repeatHook({ action: 'switchover', node: routing.primary, input: successor });
  await handOver();
  // A set that elects its primary may choose another member once the former one has stepped down.
  if (set.promises.failoverWithin !== undefined && (await set.findPrimary([successor], set.patience)) === undefined) {
    routing.primary = await set.primary();
    if (routing.primary !== successor) await handOver();
  }
  routing.primary = await set.primary([successor]);
}

async function rejoin({ has, repeatHook }: ReplicaSet, former: NodeId, primary: NodeId): Promise<void> {
  if (has('rejoin')) await repeatHook({ action: 'rejoin', node: former, input: primary });
}
