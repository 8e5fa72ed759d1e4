/** Protocol rules for a branch whose files are not corrupted: the order of its disk operations, and its messages. */
import type { NodeId } from '#harness/core/model/types';
import { field } from '../../parts/fields.ts';
import { allSent, eachStep, type ProtocolStep, protocolRules, type RuleContext, timerOf } from '../../parts/rules.ts';
import type { Message } from '../bank.ts';

type Rule = (step: ProtocolStep<Message, { readonly redone: number }>) => void;

export const branchRules = protocolRules(
  () => ({}),
  (context) => () => eachStep(diskRules(context), messageRules(context)),
);

const diskRules =
  ({ demand }: RuleContext<unknown>): Rule =>
  ({ cause, disk, state }) => {
    const synced = cause.kind === 'sync' ? cause.call : undefined;
    demand(state.redone <= 1, 'a branch must start from its latest snapshot');
    for (const { operation, file } of disk) {
      if (operation === 'rename') demand(synced?.file === 'new', 'a snapshot must be synced before it is renamed');
      if (operation === 'remove' && file !== 'new')
        demand(synced?.operation === 'sync-directory', 'old files must be removed only after the rename is durable');
    }
  };

function messageRules({ demand }: RuleContext<unknown>): Rule {
  /** For each peer: the last entry sent to it, and the number of resends without a new entry. */
  const queues = new Map<NodeId, { last: number; repeats: number }>();
  let rounds = 0;
  return (step) => {
    const { cause, sent, answers } = step;
    if (timerOf(step, 'resend') !== undefined) rounds++;
    const isOpen = rounds > 0;
    if (cause.kind === 'request')
      demand(
        isOpen !== (field(answers[0]?.body ?? null, 'error') === 'starting'),
        'requests must be rejected if and only if the recovered state is not yet durable',
      );
    demand(isOpen || sent.length === 0, 'a branch must not send messages before its recovered state is durable');
    for (const { to, body } of allSent(step, 'entries')) {
      const last = body.first + body.entries.length - 1;
      const queue = queues.get(to) ?? { last: 0, repeats: 0 };
      demand(
        body.entries.length > 0 && body.entries.every(({ kind }) => kind !== undefined),
        'only queued entries may be sent',
      );
      // One command queues at most a marker and a share.
      if (queue.last > 0) demand(last - queue.last <= 2, 'newly queued entries must be sent immediately');
      if (last === queue.last) demand(++queue.repeats <= rounds, 'a queue must be resent at most once per round');
      queues.set(to, { ...queue, last });
    }
  };
}
