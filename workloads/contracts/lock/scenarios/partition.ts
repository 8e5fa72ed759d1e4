/** The situation in which both sides of a partition may grant a lock. */
import { counted, formatDuration } from '#harness/core/measure/format';
import { hasErrorKind } from '#harness/core/measure/outcomes';
import { seconds } from '#harness/core/model/define';
import { untestedNote } from '#harness/core/model/steps';
import type { NodeId, Operation } from '#harness/core/model/types';
import { endOf } from '../../parts/history.ts';
import { earliestExpiry, isGrant } from '../rules/holds.ts';
import { type Locks, needsLease, scenario } from './scenario.ts';

/** A failure detector needs time to react. The cut lasts longer if no lock has been granted yet. */
const lastRoundAfter = { least: seconds(10), most: seconds(30) };
const pause = seconds(1);

export const nodeCutOff = scenario({
  name: 'node-cut-off',
  about:
    'A node is cut off from all others for at least 10 s. Again and again, each node is asked for the same new lock.',
  // Without a lease, a lock may rightly end with its connection.
  needs: [needsLease, { text: 'a second node', isMet: ({ service }) => service.nodes.length > 1 }],
  nemeses: ['partition'],
  async steps(locks) {
    const side = locks.random.shuffle(locks.clientNodes).slice(0, 1);
    const cut = await locks.inject('partition', { side });
    const proof = await askUntilGranted(locks, side);
    await cut.heal();
    await locks.take();
    return proof;
  },
});

async function askUntilGranted(locks: Locks, side: readonly NodeId[]): Promise<string> {
  const { clientNodes, lease, newKey, now, sleep, note, giveUp } = locks;
  const start = now();
  // Only a grant within its lease can be shown to overlap another.
  const isHeld = (answer: Operation): boolean => isGrant(answer) && endOf(answer) < earliestExpiry(answer, lease);
  const hasOtherSide = clientNodes.length > 1;
  const rounds: Operation[][] = [];
  let granted = 0;
  let askedAfter = 0;
  while (askedAfter < (granted === 0 && hasOtherSide ? lastRoundAfter.most : lastRoundAfter.least)) {
    askedAfter = now() - start;
    const answers = await askEach(locks, side, newKey());
    rounds.push(answers);
    if (answers.some(isHeld)) granted++;
    await sleep(pause);
  }
  const during = `while ${side[0]} was cut off for ${formatDuration(now() - start)}`;
  if (granted === 0) {
    // A lock that needs the missing node may rightly say no. One that hangs has decided nothing yet.
    const isUndecided = rounds.at(-1)?.some((one) => isGrant(one) || hasErrorKind(one.completion, 'timeout'));
    if (hasOtherSide && isUndecided) giveUp(`no lock was granted within its lease ${during}`);
    note(untestedNote, 'no lock was held during the cut');
  }
  return `each node was asked for ${counted(rounds.length, 'lock')} ${during}, and ${granted} of those had a holder`;
}

/** The node that is cut off is asked twice, because it may grant the lock to everybody. */
const askEach = ({ clientNodes, ask }: Locks, side: readonly NodeId[], key: string): Promise<Operation[]> =>
  Promise.all([...clientNodes, ...side].map((node) => ask(key, node)));
