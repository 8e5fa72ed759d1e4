/**
 * Kafka-style logs: clients send messages, poll from their current offsets, and commit their progress. A message must keep
 * its offset, and no consumer may skip one.
 *
 * Actions:
 * - `send`: the key names the log. Input: a number that is unique in the run. Output: its offset.
 * - `poll`: Input: the keys to assign if the client has none yet or, in the final reads, `{ key: offset }` to poll from.
 *   Output: `{ key: [[offset, message], …] }`.
 * - `assign`: Input: a list of keys. Output: `{ key: offset }`, where the client starts in each.
 * - `commit`: Input: null. Output: `{ key: offset }`, the committed offsets.
 */
import { kafka as logs } from '../checkers/durability/kafka.ts';
import type { Generator } from '../harness/core/generators/generator.ts';
import { phases, stagger } from '../harness/core/generators/generators.ts';
import type { Skew } from '../harness/core/generators/skew.ts';
import { defineWorkload } from '../harness/core/model/define.ts';
import type { WorkloadPlan } from '../harness/core/model/target.ts';
import type { Invocation } from '../harness/core/model/types.ts';
import { finalCommitReads, withCommitReads } from './lib/commit-reads.ts';
import { finalPolls } from './lib/final-polls.ts';
import { drawKey, type KeyPlan, keyed, keyName, skewOf } from './lib/keys.ts';
import { booleanOption, choiceOption, type DistributionOptions, numberOption } from './lib/options.ts';

export interface KafkaOptions extends DistributionOptions {
  /** The number of logs in use at a time. Default: 2. */
  readonly keys?: number;
  /** A log is replaced by a new one after this many sends. Default: 16, as in Maelstrom. */
  readonly writesPerKey?: number;
  /** The number of newest messages that each log must retain. Default: all. */
  readonly retains?: number;
  /** How long the final polls wait for all nodes to return the same messages, in ms. Default: 10,000. */
  readonly convergeWithinMs?: number;
  /** Commits right after polls, and reads the committed offsets on all nodes. Default: false. */
  readonly readCommits?: boolean;
  /** What a commit of a lower offset does: it may `rewind` the committed offset, or the server must `ignore` it. Default: `rewind`. */
  readonly lowerCommits?: 'rewind' | 'ignore';
}

export const kafka = defineWorkload({
  name: 'kafka',
  about: 'Sends, polls and commits on logs. Checks for lost, moved, duplicated and skipped messages.',
  generator(plan) {
    const keys = keysFor(plan);
    const live = Array.from({ length: keys.live }, (_, index): LiveKey => ({ name: keyName(index), used: 0 }));
    const load = traffic({ keys, skew: skewOf(plan.options) }, live, keys.live, 0);
    return stagger(plan.rate, readsCommits(plan) ? withCommitReads(load) : load);
  },
  keys: keyed((plan) => keysFor(plan).live),
  final(plan) {
    const polls = finalPolls(plan, keysFor(plan));
    return readsCommits(plan) ? phases(polls, finalCommitReads(plan)) : polls;
  },
  checkers: (options) => [
    logs({
      retains: numberOption(options, 'retains', Number.POSITIVE_INFINITY),
      monotonicCommits: choiceOption(options, 'lowerCommits', ['rewind', 'ignore'], 'rewind') === 'ignore',
    }),
  ],
});

const readsCommits = ({ options }: WorkloadPlan): boolean => booleanOption(options, 'readCommits', false);

const sendShare = 0.5;

/** Only sends count toward `operationsPerKey`, because polls do not lengthen a log. */
function keysFor({ options, rate, duration }: WorkloadPlan): KeyPlan {
  const live = numberOption(options, 'keys', 2, 1);
  const operationsPerKey = numberOption(options, 'writesPerKey', 16, 1);
  const sends = ((rate * duration) / 1e9) * sendShare;
  return { live, operationsPerKey, total: live + Math.floor(sends / operationsPerKey) };
}

interface LiveKey {
  readonly name: string;
  /** The number of sends so far. */
  readonly used: number;
}

function traffic(
  plan: { readonly keys: KeyPlan; readonly skew: Skew },
  live: readonly LiveKey[],
  created: number,
  value: number,
): Generator {
  return {
    next(context) {
      const { random, free } = context;
      // A random free thread: threads are bound to nodes, and every node must get requests.
      const thread = random.pick(free);
      const draw = random.unit();
      if (draw < sendShare) {
        const { place, hot } = drawKey(plan.skew, context, live.length);
        const { name, used } = live[place] as LiveKey;
        const retire = !hot && used + 1 >= plan.keys.operationsPerKey && created < plan.keys.total;
        const after = live.with(place, retire ? { name: keyName(created), used: 0 } : { name, used: used + 1 });
        const next = traffic(plan, after, retire ? created + 1 : created, value + 1);
        return { kind: 'invoke', invocation: { action: 'send', key: name, input: value }, thread, next };
      }
      const names = live.map(({ name }) => name);
      const invocation: Invocation =
        draw < 0.85
          ? { action: 'poll', input: names }
          : draw < 0.92
            ? { action: 'commit', input: null }
            : { action: 'assign', input: random.shuffle(names).slice(0, random.int(1, names.length)) };
      return { kind: 'invoke', invocation, thread, next: traffic(plan, live, created, value) };
    },
  };
}
