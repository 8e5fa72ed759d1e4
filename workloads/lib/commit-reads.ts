/**
 * Makes the consumers of the `kafka` workload commit often and read the committed offsets back, which an `assign` does.
 *
 * Like Maelstrom's client, a consumer commits after a poll. It then reads the offset from its own
 * node. Other clients read it from theirs for some time, so that a node is seen before and after a partition heals.
 */
import type { Completed, Generator } from '../../harness/core/generators/generator.ts';
import { applyUpdate, transform } from '../../harness/core/generators/generators.ts';
import type { WorkloadPlan } from '../../harness/core/model/target.ts';
import type { Completion, Invocation, Json, Nanos } from '../../harness/core/model/types.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { readKeys } from './final-reads.ts';

/** The number of most recently committed logs that clients keep reading. */
const recentLogs = 4;
/** The share of the consumers' other operations that such reads replace. */
const revisitShare = 0.3;
/** The share of polls before which the client moves to the logs in use, so that several nodes commit to a growing log. */
const moveShare = 0.5;
/** Every fourth consumer takes this long to process messages, so its commit is lower than those of the others. */
const processingTime = 400e6;

/** The next operation of a consumer, and the earliest time for it. */
interface Planned {
  readonly invocation: Invocation;
  readonly at: Nanos;
}

/** Replaces only the operations of consumers, so the rate of sends stays the same. */
export const withCommitReads = (generator: Generator): Generator => consuming(generator, new Map(), []);

/** @param planned by thread */
function consuming(inner: Generator, planned: ReadonlyMap<number, Planned>, recent: readonly string[]): Generator {
  return {
    next(context) {
      const step = inner.next(context);
      if (step.kind === 'done') return step;
      const next = consuming(step.next, planned, recent);
      if (step.kind === 'wait' || step.invocation.action === 'send') return { ...step, next };
      const { random, free, now } = context;
      const unplanned = free.filter((thread) => !planned.has(thread));
      const due = [...planned].find(
        ([thread, { at }]) => free.includes(thread) && (at <= now || unplanned.length === 0),
      );
      if (due !== undefined) {
        const [thread, { invocation }] = due;
        const rest = new Map([...planned].filter(([other]) => other !== thread));
        return { ...step, invocation, thread, next: consuming(step.next, rest, recent) };
      }
      const { invocation } = step;
      const thread = random.pick(unplanned);
      if (recent.length > 0 && random.chance(revisitShare))
        return { ...step, invocation: assign(recent), thread, next };
      if (invocation.action !== 'poll' || !random.chance(moveShare)) return { ...step, thread, next };
      const moved = consuming(step.next, new Map(planned).set(thread, { invocation, at: now }), recent);
      return { ...step, invocation: assign(invocation.input as readonly string[]), thread, next: moved };
    },
    update(event) {
      const invocation = followUp(event);
      const isSlow = invocation?.action === 'commit' && event.thread % 4 === 3;
      const at = event.at + (isSlow ? processingTime : 0);
      const logs = committedLogs(event.invocation, event.completion);
      return consuming(
        applyUpdate(inner, event),
        invocation === undefined ? planned : new Map(planned).set(event.thread, { invocation, at }),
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
