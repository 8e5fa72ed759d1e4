/** What the scenarios do with a lock. Each request has a new owner, so a re-entrant lock needs no special case. */
import { formatDuration } from '#harness/core/measure/format';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { StepControls } from '#harness/core/model/steps';
import type { Nanos, NodeId, Operation } from '#harness/core/model/types';
import { Refusal } from '#harness/core/util/errors';
import type { Need, ScenarioDefinition } from '../../parts/definition.ts';
import { tryOut } from '../../parts/try-out.ts';
import { expires, leaseOf, type Promises } from '../options.ts';
import { earliestExpiry, holderOf, holdsOf, isGrant } from '../rules/holds.ts';

/** What an owner can do with a grant. */
export type Use = 'release' | 'write' | 'renew' | 'isHeld';

export interface Locks extends StepControls {
  readonly promises: Promises;
  /** Infinite if there is none. */
  readonly lease: Nanos;
  /** A hold of this length is enough for a second grant to show. */
  readonly moment: Nanos;
  /** Whether the client has the operation `write`. */
  readonly canWrite: boolean;
  newKey(): string;
  /** Asks once. Default: at the next node, for a new owner. */
  ask(key: string, node?: NodeId, owner?: string): Promise<Operation>;
  /** See `Invocation.isPatient`. */
  askWithLongTimeout(key: string, node: NodeId): Promise<Operation>;
  askAndCancel(key: string, node: NodeId, cancelAfterMs: number): Promise<Operation>;
  /** Asks until the lock is granted. Default: a new lock for each attempt. */
  take(key?: string): Promise<Operation & { readonly key: string }>;
  /** Acts as the owner of the grant. */
  use(action: Use, grant: Operation): Promise<Operation>;
  /** Asks once. Keeps a grant for a moment, and then releases it. `whileHeld` may keep it for longer. */
  visit(key: string, node?: NodeId, whileHeld?: (grant: Operation) => Promise<void>): Promise<Operation>;
  /** Gives up if the lease may be over, because a second grant would then be legal. */
  mustStillHold(grant: Operation): void;
}

interface LockScenario extends Omit<ScenarioDefinition<Promises>, 'plan'> {
  /** How many leases it waits for. */
  readonly leases?: number;
  readonly nemeses?: readonly string[];
  readonly shows?: readonly string[];
  steps(locks: Locks): Promise<string>;
}

export const needsLease: Need<Promises> = { text: 'a `lease`', isMet: ({ promises }) => promises.lease !== 'none' };

export const needsExpiry: Need<Promises> = {
  text: 'a `lease` that runs out',
  isMet: ({ promises }) => expires(promises),
};

export const scenario = ({
  leases = 0,
  nemeses = [],
  shows = [],
  steps,
  ...rest
}: LockScenario): ScenarioDefinition<Promises> => ({
  ...rest,
  plan: ({ promises, has }) => ({
    duration: seconds(5) + leases * timeToExpire(promises),
    nemeses,
    shows,
    async steps(controls) {
      const locks = locksOf(controls, promises, has('write'));
      await tryOperations(locks);
      const proof = await steps(locks);
      const wasHeld = holdsOf(controls.soFar(), locks.lease).some(({ from, until }) => from < until);
      return wasHeld ? proof : controls.giveUp('no grant arrived within its lease');
    },
  }),
});

export const timeToExpire = ({ lease, freedWithin }: Promises): Nanos =>
  lease === 'none' ? 0 : (freedWithin ?? lease);

export async function tryOperations(locks: Locks): Promise<void> {
  await tryOut(locks, (attempt) => ({ action: 'acquire', key: locks.newKey(), input: { owner: `first-${attempt}` } }));
  const grant = await locks.take();
  if (locks.promises.tokens && holderOf(grant).token === undefined) {
    throw new Refusal('`lock` has the promise `tokens`, but `acquire` returned no `token`.', 'Return `{ token }`.');
  }
  await mustUse(locks, 'release', grant);
}

export async function mustUse({ use, giveUp }: Locks, action: Use, grant: Operation): Promise<void> {
  const { completion } = await use(action, grant);
  if (completion.type !== 'ok') giveUp(`the holder's \`${action}\` did not succeed (${completion.error})`);
}

export function locksOf(controls: StepControls, promises: Promises, canWrite: boolean): Locks {
  const { clientNodes, send, sleep, until, now, giveUp } = controls;
  const lease = leaseOf(promises);
  /** Some designs let a lease last twice as long, and then keep the lock closed for a while. */
  const patience = 2 * timeToExpire(promises) + seconds(20);
  const moment = Math.min(milliseconds(150), lease / 10);
  let [keys, owners, turns] = [0, 0, 0];
  const locks: Locks = {
    ...controls,
    promises,
    lease,
    moment,
    canWrite,
    newKey: () => `lock-${++keys}`,
    ask: (key, node = clientNodes[turns++ % clientNodes.length] as NodeId, owner = `owner-${++owners}`) =>
      send({ action: 'acquire', key, node, input: { owner } }),
    askWithLongTimeout: (key, node) =>
      send({ action: 'acquire', key, node, input: { owner: `owner-${++owners}` }, isPatient: true }),
    askAndCancel: (key, node, cancelAfterMs) =>
      send({ action: 'acquire', key, node, input: { owner: `owner-${++owners}`, cancelAfterMs } }),
    take: (wanted) =>
      until(
        patience,
        wanted === undefined ? 'no free lock was granted' : `${wanted} was not granted again`,
        async () => {
          const key = wanted ?? locks.newKey();
          const answer = await locks.ask(key);
          if (isGrant(answer)) return { ...answer, key };
          await sleep(moment);
          return undefined;
        },
      ),
    use: (action, grant) => send({ action, key: grant.key ?? '', node: grant.node, input: holderOf(grant) }),
    async visit(key, node, whileHeld) {
      const answer = await locks.ask(key, node);
      if (!isGrant(answer)) return answer;
      if (whileHeld !== undefined) await whileHeld(answer);
      await sleep(moment);
      await locks.use('release', answer);
      return answer;
    },
    mustStillHold(grant) {
      if (now() + moment < earliestExpiry(grant, lease)) return;
      giveUp(
        `the steps took ${formatDuration(now() - grant.calledAt)}, so the lease may have ended: test with a longer one`,
      );
    },
  };
  return locks;
}
