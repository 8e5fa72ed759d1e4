/** What all replication scenarios share: finding the primary, writing to it, and comparing every copy with it. */

import { counted } from '#harness/core/measure/format';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { StepControls } from '#harness/core/model/steps';
import type { History, Nanos, NodeId, Operation } from '#harness/core/model/types';
import type { Given, ScenarioDefinition } from '../../parts/definition.ts';
import { successesOf } from '../../parts/history.ts';
import { noiseOf, transitMargin } from '../../parts/limits.ts';
import { lastReadsOf } from '../../parts/rows/reads.ts';
import { inBatches, type Rows, rowsOf, withDeletes } from '../../parts/rows/rows.ts';
import { retryInterval } from '../../parts/rows/waits.ts';
import { tryOut } from '../../parts/try-out.ts';
import { canReadCopies, membersOf, type Promises } from '../options.ts';
import { backoffOf } from '../rules/catch-up.ts';
import { lossesOf } from '../rules/losses.ts';
import { timeToSettle } from '../rules/turmoil.ts';

export interface ReplicaSet extends Rows, Given<Promises> {
  readonly members: readonly NodeId[];
  readonly gateways: readonly NodeId[];
  readonly patience: Nanos;
  /** Where a client sends what is meant for this member. */
  entryOf(member: NodeId): NodeId;
  /** Keeps the last of several gateways for this member alone, and returns it. */
  reserveGateway(member: NodeId): NodeId | undefined;
  isReserved(gateway: NodeId): boolean;
  /** Waits until exactly one of `among` says that it is the primary. */
  findPrimary(among: readonly NodeId[], limit: Nanos): Promise<NodeId | undefined>;
  /** The same, but gives up. Default: all members. */
  primary(among?: readonly NodeId[]): Promise<NodeId>;
  /** Writes until the result is called. Default: 20 times a second. */
  keepWriting(member: NodeId, interval?: Nanos): () => Promise<void>;
  /** The number of acknowledged writes that were sent since then. */
  acknowledged(since: Nanos, member?: NodeId): number;
  /** Reads every key at the primary and at the others, until they agree or their time is up. Returns a clause that says so. */
  compare(among?: readonly NodeId[]): Promise<string>;
}

export interface Roles {
  readonly primary: NodeId;
  readonly replicas: readonly [NodeId, ...NodeId[]];
}

interface ReplicationScenario extends Omit<ScenarioDefinition<Promises>, 'plan'> {
  readonly nemeses: readonly string[];
  /** Those that only some promises cover. */
  moreNemeses?(promises: Promises): readonly string[];
  /** Without the comparisons before and after. */
  duration(promises: Promises): Nanos;
  readonly shows?: readonly string[];
  /** Its faults also hit gateways and other nodes, so another shard need not serve. */
  readonly hitsAllNodes?: true;
  /** See `Plan.needsAnswer`. */
  needsAnswer?(request: Operation, promises: Promises): boolean;
  steps(set: ReplicaSet, roles: Roles): Promise<string>;
}

export const scenario = ({
  nemeses,
  moreNemeses,
  duration,
  shows = [],
  hitsAllNodes,
  needsAnswer,
  steps,
  ...names
}: ReplicationScenario): ScenarioDefinition<Promises> => ({
  ...names,
  plan(given) {
    const { promises, has } = given;
    const members = membersOf(given);
    return {
      nemeses: [...nemeses, ...(moreNemeses?.(promises) ?? [])],
      duration: duration(promises) + promises.catchUpWithin + seconds(1),
      adapt: (call) =>
        withDeletes((one) => call(one.action === 'readCopy' && !has('readCopy') ? { ...one, action: 'read' } : one)),
      shows: [...shows, 'maxLoss', 'catchUpWithin', 'othersServeWithin'],
      ...(needsAnswer && { needsAnswer: (request) => needsAnswer(request, promises) }),
      async steps(controls) {
        const set = replicaSetOf(controls, given);
        for (const node of members) await tryOut(controls, () => ({ action: 'isPrimary', input: null, node }));
        const [key = ''] = await set.fill(
          set.entryOf(await set.primary()),
          controls.vary(12, 24, 48),
          promises.catchUpWithin,
        );
        if (canReadCopies(given)) {
          // The first full copy may take longer than catching up does.
          for (const node of members) {
            const read = () => tryOut(controls, () => ({ action: 'readCopy', key, input: null, node }));
            await set.until(
              set.patience,
              `${node} got no copy of a write`,
              async () => (await read()).completion.output !== null,
            );
          }
          await set.compare();
        } else await set.sleep(promises.catchUpWithin + seconds(1));
        const primary = await set.primary();
        const replicas = set.random.shuffle(members.filter((member) => member !== primary));
        const run = () => steps(set, { primary, replicas: replicas as [NodeId, ...NodeId[]] });
        return has('writeElsewhere') && !hitsAllNodes ? whileWritingElsewhere(set, run) : run();
      },
    };
  },
});

export async function whileWritingElsewhere(set: ReplicaSet, run: () => Promise<string>): Promise<string> {
  const keys = new Map(set.gateways.map((node) => [node, set.newKey()]));
  let sent = 0;
  const write = (node: NodeId) => ({ action: 'writeElsewhere', key: keys.get(node) ?? '', input: ++sent, node });
  for (const node of set.gateways) await tryOut(set, () => write(node));
  async function isServing(node: NodeId): Promise<boolean> {
    if (set.isReserved(node)) return true;
    const { completion } = await set.send(write(node));
    return completion.type === 'ok';
  }
  const running = run();
  const stops = set.gateways.map((node) => set.every(retryInterval, 1, () => isServing(node)));
  const proof = await running.finally(() => Promise.all(stops.map((stop) => stop())));
  // An outage may have begun with the failover, so it is followed to its end or past the limit.
  const longest = 2 * (set.promises.othersServeWithin ?? 0) + seconds(2);
  const untilServing = (node: NodeId) =>
    set.within(longest, async () => {
      const hasServed = await isServing(node);
      if (hasServed) return true;
      return set.sleep(retryInterval).then(() => false);
    });
  await Promise.all(set.gateways.map(untilServing));
  const { length } = successesOf(set.soFar(), 'writeElsewhere');
  return `${proof}; another shard acknowledged ${length} of ${counted(sent, 'write')}`;
}

export function replicaSetOf(controls: StepControls, given: Given<Promises>): ReplicaSet {
  const { clientNodes, random, send, sleep, soFar, within, giveUp } = controls;
  const { catchUpWithin, failoverWithin = 0 } = given.promises;
  const members = membersOf(given);
  const gateways = clientNodes.filter((node) => !members.includes(node));
  const patience = 2 * Math.max(catchUpWithin, failoverWithin) + seconds(20);
  let reservedFor: NodeId | undefined;
  const entriesOf = (member: NodeId): readonly NodeId[] => {
    if (gateways.length === 0) return [member];
    if (reservedFor === undefined) return gateways;
    return member === reservedFor ? gateways.slice(-1) : gateways.slice(0, -1);
  };
  const set: ReplicaSet = {
    ...rowsOf(controls, given.has('delete'), patience),
    ...given,
    members,
    gateways,
    patience,
    entryOf: (member) => (gateways.length > 0 ? random.pick(entriesOf(member)) : member),
    reserveGateway(member) {
      if (gateways.length < 2) return undefined;
      reservedFor = member;
      return gateways.at(-1);
    },
    isReserved: (gateway) => reservedFor !== undefined && gateway === gateways.at(-1),
    findPrimary: (among, limit) =>
      within(limit, async () => {
        const answers = await Promise.all(among.map((node) => send({ action: 'isPrimary', input: null, node })));
        const claims = answers.filter(({ completion }) => completion.output === true);
        return claims.length === 1 ? claims[0]?.node : sleep(milliseconds(100)).then(() => undefined);
      }),
    primary: async (among = members) =>
      (await set.findPrimary(among, patience)) ??
      giveUp(`\`isPrimary\` was not true for exactly one of ${among.join(', ')}`),
    keepWriting: (member, interval = milliseconds(50)) => set.every(interval, 8, () => set.change(set.entryOf(member))),
    acknowledged: (since, member) =>
      successesOf(soFar(), 'write').filter(
        ({ calledAt, node }) => calledAt >= since && (member === undefined || entriesOf(member).includes(node)),
      ).length,
    compare: (among = members) => compare(set, among, set.keys()),
  };
  return set;
}

/** See `ReplicaSet.compare`. */
export async function compare(set: ReplicaSet, among: readonly NodeId[], keys: readonly string[]): Promise<string> {
  const { promises, insist, now, soFar } = set;
  const copies = canReadCopies(set) ? among : [];
  const read = async (action: string, key: string, node: NodeId) =>
    (await insist(() => ({ action, key, input: null, node }))).completion.output;
  const compared = new Set([undefined, ...keys]);
  const ofKeys = (): History => ({ ...soFar(), operations: soFar().operations.filter(({ key }) => compared.has(key)) });
  // These were waited for in an earlier comparison.
  const lost = new Set(lossesOf(ofKeys(), promises, set.members).map(({ write }) => write.index));
  let open = keys;
  for (let from: Nanos | undefined; open.length > 0; from ??= now()) {
    if (from !== undefined) await set.sleep(promises.catchUpWithin / 4);
    const primary = await set.primary(among);
    const to = now();
    const differing = await inBatches(open, async (key) => {
      const values = await Promise.all(copies.map((node) => read('readCopy', key, node)));
      const expected = await read('read', key, set.entryOf(primary));
      return values.every((value) => value === expected) ? [] : [key];
    }).then((lists) => lists.flat());
    const history = ofKeys();
    const missing = lastReadsOf(history).flatMap(({ key = '', missed }) =>
      missed.some(({ index }) => !lost.has(index)) ? [key] : [],
    );
    open = [...new Set([...differing, ...missing])];
    const delay = differing.length > 0 ? backoffOf(history) + timeToSettle(history, to, promises) : 0;
    const allowed = promises.catchUpWithin + transitMargin + delay;
    if (from !== undefined && to - from > allowed + noiseOf(history, { from, to })) break;
  }
  const where = copies.length > 1 ? `compared on ${copies.toSorted().join(', ')}` : 'read back';
  return `${counted(keys.length, 'key')} were ${where}`;
}
