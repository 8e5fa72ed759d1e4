/** What each step of a branch has to keep to where no file is damaged: the order of its work on the disk, and what it tells others. */
import type { NodeId } from '../../../../harness/core/model/types.ts';
import { field } from '../../parts/fields.ts';
import { allSent, eachStep, protocolRules, type RuleContext, type Step, timerOf } from '../../parts/rules.ts';
import type { Message } from '../bank.ts';

type Rule = (step: Step<Message, { readonly redone: number }>) => void;

export const branchRules = protocolRules(
  () => ({}),
  (context) => () => eachStep(saving(context), telling(context)),
);

const saving =
  ({ demand }: RuleContext<unknown>): Rule =>
  ({ cause, disk, state }) => {
    const synced = cause.kind === 'sync' ? cause.call : undefined;
    demand(state.redone <= 1, 'a branch starts from its newest snapshot');
    for (const { operation, file } of disk) {
      if (operation === 'rename') demand(synced?.file === 'new', 'a snapshot gets its name when it is on the disk');
      if (operation === 'remove' && file !== 'new')
        demand(synced?.operation === 'sync-directory', 'old files go when the name of the new one is on the disk');
    }
  };

function telling({ demand }: RuleContext<unknown>): Rule {
  /** Of each peer: the last entry that it was sent, and how often it was sent nothing newer. */
  const queues = new Map<NodeId, { last: number; repeats: number }>();
  let rounds = 0;
  return (step) => {
    const { cause, sent, answers } = step;
    if (timerOf(step, 'resend') !== undefined) rounds++;
    const isOpen = rounds > 0;
    if (cause.kind === 'request')
      demand(
        isOpen !== (field(answers[0]?.body ?? null, 'error') === 'starting'),
        'it refuses just until what it has found is on the disk',
      );
    demand(isOpen || sent.length === 0, 'it tells nothing before that');
    for (const { to, body } of allSent(step, 'entries')) {
      const last = body.first + body.entries.length - 1;
      const queue = queues.get(to) ?? { last: 0, repeats: 0 };
      demand(
        body.entries.length > 0 && body.entries.every(({ kind }) => kind !== undefined),
        'only what waits in a queue is sent',
      );
      // A command queues a marker and a share at most.
      if (queue.last > 0) demand(last - queue.last <= 2, 'what a command has queued is sent at once');
      if (last === queue.last) demand(++queue.repeats <= rounds, 'a queue is sent again once in a round');
      queues.set(to, { ...queue, last });
    }
  };
}
