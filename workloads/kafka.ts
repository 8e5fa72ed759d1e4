/**
 * Logs in the manner of Kafka: clients send to keys and are told offsets, poll from where they are, and commit how far
 * they have come. What was polled once must stay where it was, and nobody may be led past a message.
 *
 * Actions: `send` (to `key`, input: a number that is used once; output: its offset), `poll` (input: the keys in use, for a
 * client that was not assigned any; output: `{ key: [[offset, message], …] }`), `assign` (input: keys; output: where it
 * begins in each), `commit` (no input; output: what was committed). The last reads are polls with the offsets as their input
 * (`last-polls.ts`).
 *
 * Options: `keys` (in use at one time, 2), `writesPerKey` (16, as in Maelstrom, then a fresh key takes its place),
 * `retains` (of each log so many of the newest messages are always kept; all), `distribution` of sends (`keys.ts`), `convergeWithinMs` (10000): how long the last reads wait for all nodes to show as much.
 */
import { kafka as logs } from '../checkers/durability/kafka.ts';
import type { Generator } from '../harness/core/generators/generator.ts';
import { stagger } from '../harness/core/generators/generators.ts';
import type { Skew } from '../harness/core/generators/skew.ts';
import { defineWorkload } from '../harness/core/model/define.ts';
import type { WorkloadPlan } from '../harness/core/model/target.ts';
import type { Invocation } from '../harness/core/model/types.ts';
import { drawKey, type KeyPlan, keyed, keyName, skewOf } from './lib/keys.ts';
import { lastPolls } from './lib/last-polls.ts';
import { numberOption } from './lib/options.ts';

export const kafka = defineWorkload({
  name: 'kafka',
  about: 'sends to logs, polls and commits: nothing may be lost, moved, doubled or skipped',
  generator(plan) {
    const keys = keysFor(plan);
    const live = Array.from({ length: keys.live }, (_, index): LiveKey => ({ name: keyName(index), used: 0 }));
    return stagger(plan.rate, traffic({ keys, skew: skewOf(plan.options) }, live, keys.live, 0));
  },
  keys: keyed((plan) => keysFor(plan).live),
  final: (plan) => lastPolls(plan, keysFor(plan)),
  checkers: (options) => [logs({ retains: numberOption(options, 'retains', Number.POSITIVE_INFINITY) })],
});

const sendShare = 0.5;

/** `operationsPerKey` are sends here: a poll makes no log longer. */
function keysFor({ options, rate, duration }: WorkloadPlan): KeyPlan {
  const live = numberOption(options, 'keys', 2, 1);
  const operationsPerKey = numberOption(options, 'writesPerKey', 16, 1);
  const sends = ((rate * duration) / 1e9) * sendShare;
  return { live, operationsPerKey, total: live + Math.floor(sends / operationsPerKey) };
}

interface LiveKey {
  readonly name: string;
  /** How often it was sent to. */
  readonly used: number;
}

function traffic(
  plan: { readonly keys: KeyPlan; readonly skew: Skew },
  live: readonly LiveKey[],
  made: number,
  value: number,
): Generator {
  return {
    next(context) {
      const { random, free } = context;
      // Any free thread, not the first: threads are bound to nodes, and all nodes must be asked.
      const thread = random.pick(free);
      const draw = random.unit();
      if (draw < sendShare) {
        const { place, hot } = drawKey(plan.skew, context, live.length);
        const { name, used } = live[place] as LiveKey;
        const spent = !hot && used + 1 >= plan.keys.operationsPerKey && made < plan.keys.total;
        const after = live.with(place, spent ? { name: keyName(made), used: 0 } : { name, used: used + 1 });
        const next = traffic(plan, after, spent ? made + 1 : made, value + 1);
        return { kind: 'invoke', invocation: { action: 'send', key: name, input: value }, thread, next };
      }
      const names = live.map(({ name }) => name);
      const invocation: Invocation =
        draw < 0.85
          ? { action: 'poll', input: names }
          : draw < 0.92
            ? { action: 'commit', input: null }
            : { action: 'assign', input: random.shuffle(names).slice(0, random.int(1, names.length)) };
      return { kind: 'invoke', invocation, thread, next: traffic(plan, live, made, value) };
    },
  };
}
