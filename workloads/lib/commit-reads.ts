/**
 * Makes the consumers of the `kafka` workload commit often and read the committed offsets back, which an `assign` does.
 *
 * Like Maelstrom's client, a consumer commits after a poll. It then reads the offset from its own
 * node. Other clients read it from theirs for some time, so that a node is seen before and after a partition heals.
 */
import type { Completed, Generator } from '../../harness/core/generators/generator.ts';
import { applyUpdate, transform } from '../../harness/core/generators/generators.ts';
import type { WorkloadPlan } from '../../harness/core/model/target.ts';
import type { Completion, Invocation, Json } from '../../harness/core/model/types.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { readKeys } from './final-reads.ts';

/** The number of most recently committed logs that clients keep reading. */
const recentLogs = 4;
/** The share of the consumers' other operations that such reads replace. */
const revisitShare = 0.3;
/** The share of polls before which the client moves to the logs in use, so that several nodes commit to a growing log. */
const moveShare = 0.5;

/** Replaces only the operations of consumers, so the rate of sends stays the same. */
export const withCommitReads = (generator: Generator): Generator => consuming(generator, new Map(), []);

/** @param planned the next operation of each thread that has one */
function consuming(inner: Generator, planned: ReadonlyMap<number, Invocation>, recent: readonly string[]): Generator {
  return {
    next(context) {
      const step = inner.next(context);
      if (step.kind === 'done') return step;
      const next = consuming(step.next, planned, recent);
      if (step.kind === 'wait' || step.invocation.action === 'send') return { ...step, next };
      const { random, free } = context;
      const due = [...planned].find(([thread]) => free.includes(thread));
      if (due !== undefined) {
        const [thread, invocation] = due;
        const rest = new Map([...planned].filter(([other]) => other !== thread));
        return { ...step, invocation, thread, next: consuming(step.next, rest, recent) };
      }
      if (recent.length > 0 && random.chance(revisitShare)) return { ...step, invocation: assign(recent), next };
      const { invocation, thread = random.pick(free) } = step;
      if (invocation.action !== 'poll' || !random.chance(moveShare)) return { ...step, next };
      const moved = consuming(step.next, new Map(planned).set(thread, invocation), recent);
      return { ...step, invocation: assign(invocation.input as readonly string[]), thread, next: moved };
    },
    update(event) {
      const following = followUp(event);
      const logs = committedLogs(event.invocation, event.completion);
      return consuming(
        applyUpdate(inner, event),
        following === undefined ? planned : new Map(planned).set(event.thread, following),
        [...new Set([...logs, ...recent])].slice(0, recentLogs),
      );
    },
  };
}

function followUp({ invocation, completion }: Completed): Invocation | undefined {
  if (completion.type !== 'ok') return undefined;
  if (invocation.action === 'poll') {
    const messages = Object.values(completion.output as Readonly<Record<string, readonly Json[]>>);
    // The first message after an assign is the committed one, and committing it again would change nothing.
    return messages.some(({ length }) => length > 1) ? { action: 'commit', input: null } : undefined;
  }
  const logs = committedLogs(invocation, completion);
  return logs.length > 0 ? assign(logs) : undefined;
}

const assign = (logs: readonly string[]): Invocation => ({ action: 'assign', input: logs });

const committedLogs = ({ action }: Invocation, completion: Completion): string[] =>
  action === 'commit' && completion.type === 'ok' ? Object.keys(completion.output ?? {}) : [];

/** Reads the committed offset of every log that has one, through every node. */
export function finalCommitReads(plan: WorkloadPlan): Generator {
  const logs = (): string[] => {
    const operations = plan.soFar?.().operations ?? [];
    return [...new Set(operations.flatMap((operation) => committedLogs(operation, operation.completion)))];
  };
  return transform(({ key = '', node }) => ({ ...assign([key]), ...defined({ node }) }), readKeys(plan, logs));
}
