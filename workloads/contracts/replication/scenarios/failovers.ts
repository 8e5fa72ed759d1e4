/** Situations in which the primary changes, or comes back, while clients write. */
import { counted, formatDuration } from '#harness/core/measure/format';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { InjectedFault } from '#harness/core/model/steps';
import type { Nanos, NodeId } from '#harness/core/model/types';
import { type Need, needsHook, needsPromise, type ScenarioDefinition } from '../../parts/definition.ts';
import { membersOf, type Promises } from '../options.ts';
import { type ReplicaSet, type Roles, scenario } from './replica-set.ts';

export const needsFailover: Need<Promises> = {
  text: 'the promise `failoverWithin` or the hook `promote`',
  isMet: ({ promises, has }) => promises.failoverWithin !== undefined || has('promote'),
};

/** Semi-synchronous replication often turns asynchronous after 10 s without a replica. */
const isolatedFor = ({ maxLoss }: Promises): Nanos =>
  maxLoss === 0 ? seconds(12) : seconds(2) + (maxLoss === 'unbounded' ? 0 : 1.5 * maxLoss);

export const primaryIsolated = scenario({
  name: 'primary-isolated',
  about:
    'The primary is cut off from all but its clients and one gateway, if there are any, and a replica takes over. Both get writes. Then the partition heals.',
  needs: [needsFailover],
  nemeses: ['partition'],
  duration: (promises) => Math.max(isolatedFor(promises), promises.failoverWithin ?? 0) + seconds(4),
  shows: ['fenced'],
  async steps(set, roles) {
    const { primary, replicas } = roles;
    const { promises, gateways } = set;
    // A gateway that reaches both primaries uses only one of them.
    const ownGateway = set.reserveGateway(primary);
    const side = ownGateway === undefined ? [primary] : [primary, ownGateway];
    const stopOld = set.keepWriting(primary, milliseconds(150));
    await set.sleep(milliseconds(set.vary(300, 600, 1000)));
    const others = set.cluster.nodes.filter((node) => node !== primary && !gateways.includes(node));
    const links = gateways.length === 1 ? others.map((node) => ({ between: [primary, node] })) : [{ side }];
    const cuts = await Promise.all(links.map((link) => set.inject('partition', link)));
    const since = set.now();
    const stayIsolated = () => set.sleep(Math.max(seconds(1), since + isolatedFor(promises) - set.now()));
    await set.sleep(milliseconds(500));
    await promote(set, replicas);
    if (gateways.length === 1) {
      await set.findPrimary(replicas, promises.failoverWithin ?? set.patience);
      await stayIsolated();
      // A gateway that decides on failovers has no reason for one while it reaches the primary.
      cuts.push(await set.inject('partition', { side }));
    }
    const successor = await set.primary(replicas);
    const tookOver = set.now();
    const stopNew = set.keepWriting(successor, milliseconds(150));
    await untilWritable(set, successor, tookOver);
    await stayIsolated();
    await Promise.all([stopOld(), stopNew()]);
    const writes = counted(set.acknowledged(tookOver, successor), 'write');
    const isolation = `${side.join(' with ')} was cut off for ${formatDuration(set.now() - since)} while clients wrote`;
    const proof = `${isolation}, and ${successor} took over and acknowledged ${writes}`;
    return `${proof}; ${await bringBack(set, roles, successor, cuts)}`;
  },
});

/** @param behind which of the candidates that `promote` gets has missed the most */
const deathOfPrimary = (behind: 'first' | 'last', names: Omit<ScenarioDefinition<Promises>, 'plan'>) =>
  scenario({
    ...names,
    nemeses: ['partition', 'kill'],
    duration: ({ failoverWithin = 0 }) => failoverWithin + seconds(5),
    shows: ['fenced', 'failoverWithin'],
    async steps(set, roles) {
      const { primary, replicas } = roles;
      const since = set.now();
      const stopOld = set.keepWriting(primary);
      const cutFrom = (node: NodeId) => set.inject('partition', { between: [primary, node] });
      await set.until(set.patience, `${primary} acknowledged no write`, () => set.acknowledged(since) > 0);
      const cuts = [await cutFrom(replicas[0])];
      await set.sleep(milliseconds(set.vary(500, 350, 700)));
      cuts.push(...(await Promise.all(replicas.slice(1).map(cutFrom))));
      await set.sleep(milliseconds(200));
      const killed = await set.inject('kill', { target: primary });
      await promote(set, behind === 'first' ? replicas : replicas.toReversed());
      const successor = await set.primary(replicas);
      // The writes that have failed until now show the outage.
      void stopOld();
      const stopNew = set.keepWriting(successor);
      await untilWritable(set, successor, killed.since);
      await Promise.all([stopOld(), stopNew()]);
      const writes = counted(set.acknowledged(killed.since, successor), 'write');
      const proof = `${primary} was killed while clients wrote, and ${successor} took over and acknowledged ${writes}`;
      return `${proof}; ${await bringBack(set, roles, successor, [...cuts, killed])}`;
    },
  });

export const primaryDies = deathOfPrimary('first', {
  name: 'primary-dies',
  about:
    'One replica falls behind, and then the others. The primary is killed while it gets writes, and a replica takes over.',
  needs: [needsFailover],
});

export const lastCandidateBehind = deathOfPrimary('last', {
  name: 'last-candidate-behind',
  about: 'The same, but `promote` gets the replica that is behind as its last candidate, and not as its first.',
  needs: [needsHook('promote'), { text: 'two replicas', isMet: (given) => membersOf(given).length > 2 }],
});

export const primaryRestarts = scenario({
  name: 'primary-restarts',
  about: 'The primary is killed while it gets writes, and restarts at once.',
  needs: [needsPromise('toleratesRestart')],
  nemeses: ['kill'],
  duration: () => seconds(3),
  async steps(set, roles) {
    const { primary } = roles;
    const since = set.now();
    const stop = set.keepWriting(primary);
    const writes = set.vary(10, 20, 40);
    await set.until(set.patience, `${primary} acknowledged too few writes`, () => set.acknowledged(since) >= writes);
    const killed = await set.inject('kill', { target: primary });
    await Promise.all([stop(), killed.heal()]);
    const next = await writeAtPrimary(set);
    const compared = next === primary ? await set.compare() : await bringBack(set, roles, next, []);
    return `${primary} was restarted while clients wrote, and ${next} then acknowledged a write; ${compared}`;
  },
});

export const switchover = scenario({
  name: 'switchover',
  about:
    'The primary is asked to hand over to a replica that it cannot reach for another second. Clients keep writing.',
  needs: [needsHook('switchover')],
  nemeses: ['partition'],
  duration: () => seconds(4),
  async steps(set, { primary, replicas: [replica] }) {
    const stop = set.keepWriting(primary);
    const cut = await set.inject('partition', { between: [primary, replica] });
    await set.sleep(milliseconds(set.vary(300, 150)));
    await Promise.all([
      set.repeatHook({ action: 'switchover', node: primary, input: replica }),
      set.sleep(seconds(1)).then(cut.heal),
    ]);
    await set.primary([replica]);
    await stop();
    await writeAtPrimary(set);
    return `${primary} handed over to ${replica}, which was cut off when \`switchover\` began; ${await set.compare()}`;
  },
});

export async function promote({ has, repeatHook }: ReplicaSet, candidates: readonly NodeId[]): Promise<void> {
  if (has('promote')) await repeatHook({ action: 'promote', node: candidates[0] as NodeId, input: candidates });
}

/** A synchronous primary with no replica left may refuse writes, unless `failoverWithin` says otherwise. */
async function untilWritable(set: ReplicaSet, successor: NodeId, since: Nanos): Promise<void> {
  await set.within(set.patience, () => set.acknowledged(since, successor) >= 3);
}

export const writeAtPrimary = (set: ReplicaSet): Promise<NodeId> =>
  set.until(set.patience, 'no primary acknowledged a write', async () => {
    const primary = await set.primary();
    const write = await set.change(set.entryOf(primary));
    return write.completion.type === 'ok' && primary;
  });

/** An operator keeps clients away from a former primary until it has rejoined. One that rejoins by itself gets writes at once. */
async function bringBack(
  set: ReplicaSet,
  { primary, replicas }: Roles,
  successor: NodeId,
  faults: readonly InjectedFault[],
): Promise<string> {
  const { has, promises } = set;
  if (!has('rejoin') && !promises.rejoins) return set.compare(replicas);
  for (const fault of faults) await fault.heal();
  if (has('rejoin')) await set.repeatHook({ action: 'rejoin', node: primary, input: successor });
  else for (let count = 0; count < 3; count++) await set.change(set.entryOf(primary), set.newKey());
  return set.compare();
}
