/** Situations in which a lock may get a second holder, or a token may go back. */
import { formatCount } from '#harness/core/measure/format';
import { hasErrorKind } from '#harness/core/measure/outcomes';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { Operation } from '#harness/core/model/types';
import { type Need, needsOperation, needsPromise } from '../../parts/definition.ts';
import { survivesKill, survivesPowerLoss } from '../../parts/promises.ts';
import { expires, type Promises } from '../options.ts';
import { earliestExpiry, holderOf, isGrant } from '../rules/holds.ts';
import { mustBeAnswered, mustBeConsidered, visitAndChallenge, wasConsidered } from './evidence.ts';
import { nodeCutOff } from './partition.ts';
import { type Locks, mustUse, needsExpiry, needsLease, scenario, timeToExpire } from './scenario.ts';

const racedLocks = ({ vary }: Locks): number => vary(8, 10, 12);

async function race({ visit, vary, giveUp }: Locks, keys: readonly string[]): Promise<string> {
  const contenders = vary(6, 7, 8);
  const answers: Operation[] = [];
  for (const key of keys) answers.push(...(await Promise.all(Array.from({ length: contenders }, () => visit(key)))));
  const grants = answers.filter(isGrant).length;
  if (grants === 0) giveUp('none of the owners who asked at once got the lock');
  return `${keys.length} races of ${contenders} owners led to ${formatCount(grants)} grants`;
}

/** Asks each node for a lock that is held. */
async function challenge(locks: Locks, grant: Operation): Promise<void> {
  locks.mustStillHold(grant);
  await mustBeConsidered(locks, await Promise.all(locks.clientNodes.map((node) => locks.ask(grant.key ?? '', node))));
}

const contention = scenario({
  name: 'contention',
  about: 'Several owners ask at once for a new lock, and again when it has been released.',
  steps: (locks) =>
    race(
      locks,
      Array.from({ length: racedLocks(locks) }, locks.newKey).flatMap((key) => [key, key]),
    ),
});

const repeatedRelease = scenario({
  name: 'repeated-release',
  about: 'An owner repeats its release when the lock has a new holder.',
  async steps(locks) {
    const former = await locks.take();
    await mustUse(locks, 'release', former);
    const holder = await locks.take(former.key);
    if (Number(holder.returnedAt) >= earliestExpiry(former, locks.lease)) {
      locks.giveUp(
        `${former.key} was released, but was granted again only when its lease had ended: check \`release\``,
      );
    }
    const repeats: Operation[] = [];
    for (let left = locks.vary(1, 2, 3); left > 0; left--) repeats.push(await locks.use('release', former));
    await challenge(locks, holder);
    mustBeAnswered(locks, repeats);
    return `each node was asked for ${holder.key} after a former holder had released it again`;
  },
});

const leaseEnds = scenario({
  name: 'lease-ends',
  about:
    'Others ask throughout a lease, and after a late grant. A former holder releases too late, and several owners race for expired locks.',
  needs: [needsExpiry],
  leases: 3,
  async steps(locks) {
    const { take, sleep, lease, promises } = locks;
    const abandoned = await Promise.all(Array.from({ length: racedLocks(locks) }, () => take()));
    const former = await take();
    // A lock for each moment, because a request that waits would take it when the lease ends.
    await Promise.all(
      [...locks.vary([0.25, 0.5, 0.75], [0.1, 0.4, 0.7], [0.35, 0.6, 0.8]), 0.9].map(async (share) => {
        const { key, calledAt } = await take();
        await sleep(Math.max(0, calledAt + share * lease - locks.now()));
        await visitAndChallenge(locks, key);
      }),
    );
    await sleep(timeToExpire(promises) - 0.9 * lease);
    const holder = await take(former.key);
    const lateRelease = await locks.use('release', former);
    await challenge(locks, holder);
    mustBeAnswered(locks, [lateRelease]);
    return `a former holder released too late, and ${await race(
      locks,
      abandoned.map(({ key }) => key),
    )}`;
  },
});

const takeover = { locks: 48, contenders: 8, within: seconds(8), gaps: [0, 0, 1].map(milliseconds) };

const takeovers = scenario({
  name: 'takeovers',
  about: 'Up to 48 locks expire. Eight owners race for each, at once or a millisecond apart.',
  needs: [needsExpiry],
  leases: 2,
  async steps({ take, ask, newKey, visit, sleep, now, random, promises, giveUp }) {
    const keys = [(await take()).key, (await take()).key];
    for (const end = now() + takeover.within / 4; keys.length < takeover.locks && now() < end;) {
      const key = newKey();
      const answer = await ask(key);
      if (!isGrant(answer)) break;
      keys.push(key);
    }
    await sleep(timeToExpire(promises));
    // Without `freedWithin`, only a grant shows that the leases are over.
    await take(keys.pop());
    const end = now() + takeover.within;
    let races = 0;
    for (const key of keys) {
      if (now() >= end) break;
      const gap = random.pick(takeover.gaps);
      const contenders = Array.from({ length: takeover.contenders }, (_, turn) =>
        sleep(turn * gap).then(() => visit(key)),
      );
      const answers = await Promise.all(contenders);
      if (answers.some(isGrant)) races++;
    }
    if (races === 0) giveUp('none of the owners who asked at once got the lock');
    return `${takeover.contenders} owners raced for each of ${races} expired locks`;
  },
});

const lateWrite = scenario({
  name: 'late-write',
  about: 'A former holder writes with its token, after the new holder has written.',
  needs: [needsOperation('write')],
  leases: 1,
  async steps(locks) {
    const former = await locks.take();
    await mustUse(locks, 'write', former);
    if (!expires(locks.promises)) await mustUse(locks, 'release', former);
    await locks.sleep(timeToExpire(locks.promises));
    await mustUse(locks, 'write', await locks.take(former.key));
    await writeLate(locks, former);
    return `a former holder sent a write to ${former.key} with token ${holderOf(former).token}, after the new holder had written`;
  },
});

async function writeLate({ use, giveUp }: Locks, former: Operation): Promise<void> {
  const { completion } = await use('write', former);
  if (completion.type === 'info') giveUp(`the late write has no known outcome (${completion.error})`);
}

const clockJump = scenario({
  name: 'clock-jump',
  about: 'The wall clocks are set forward while a lock is held.',
  needs: [needsLease, needsPromise('toleratesClockJumps')],
  nemeses: ['clock'],
  async steps(locks) {
    const holder = await locks.take();
    const offsetMs = (locks.vary(10, 30, 100) * locks.lease) / milliseconds(1);
    await locks.inject('clock', { target: 'all', direction: 'forwards', offsetMs });
    await challenge(locks, holder);
    return `each node was asked for ${holder.key} after the clocks had jumped past its lease`;
  },
});

/** A counter that is restored from the held locks goes back only if the newest grants have been released. */
async function restartAfterRelease(locks: Locks, nemesis: string): Promise<void> {
  const first = await locks.take();
  const rounds = locks.vary(3, 4, 7);
  for (let round = 0; round < rounds; round++) {
    const grant = round === 0 ? first : await locks.take(first.key);
    if (locks.canWrite) await mustUse(locks, 'write', grant);
    await mustUse(locks, 'release', grant);
  }
  await (await locks.inject(nemesis, { target: 'all' })).heal();
  await locks.take(first.key);
  if (locks.canWrite) await writeLate(locks, first);
}

const restart = (name: string, nemesis: string, happens: string, need: Need<Promises>) =>
  scenario({
    name,
    about: `All nodes ${happens} right after a grant, and with \`tokens\` also after a release. Others ask for the lock when they are back, and with \`write\` a former holder writes.`,
    needs: [need],
    nemeses: [nemesis],
    leases: 1,
    async steps(locks) {
      const released = await locks.take();
      await mustUse(locks, 'release', released);
      const holder = await locks.take();
      await (await locks.inject(nemesis, { target: 'all' })).heal();
      const end = earliestExpiry(holder, locks.lease);
      const answers: Operation[] = [];
      await locks.within(Math.min(end - locks.now(), seconds(30)), async () => {
        answers.push(...(await Promise.all(locks.clientNodes.map((node) => locks.ask(holder.key, node)))));
        return answers.some(wasConsidered);
      });
      await locks.take(released.key);
      answers.push(...(await Promise.all(locks.clientNodes.map((node) => locks.ask(holder.key, node)))));
      // A design may answer with errors until all earlier leases are over.
      if (!answers.some(({ calledAt, completion }) => calledAt < end && !hasErrorKind(completion, 'unreachable'))) {
        locks.giveUp('no request was served between the restart and the end of the lease: test with a longer one');
      }
      if (locks.promises.tokens) await restartAfterRelease(locks, nemesis);
      return `${holder.key} was held during the restart, and was asked for ${answers.filter(({ calledAt }) => calledAt < end).length} times within its lease`;
    },
  });

export const doubleGrant = [
  contention,
  repeatedRelease,
  leaseEnds,
  lateWrite,
  nodeCutOff,
  clockJump,
  restart('all-killed', 'kill', 'are killed', survivesKill),
  restart('power-loss', 'power', 'lose power', survivesPowerLoss),
  takeovers,
];
