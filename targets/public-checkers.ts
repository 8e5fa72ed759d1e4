/** What each built-in checker needs when a user adds it to a test: options without a default, and more than operations and faults. */

import { type Prerequisites, withPrerequisites } from '../checkers/lib/prerequisites.ts';
import type { Checker } from '../harness/core/model/verdict.ts';
import { HarnessError } from '../harness/core/util/errors.ts';
import { checkers } from './built-ins.ts';
import { refuseUnknownCheckerOptions } from './checker-options.ts';

type Name = keyof typeof checkers;
type Options = Readonly<Record<string, unknown>>;
type Entry = Prerequisites | ((options: Options) => Prerequisites);

/**
 * Calls the factory of a built-in checker.
 *
 * @throws HarnessError if a required option is missing. A comparison with it would always pass, or always fail.
 */
export function createChecker(create: (...args: never[]) => Checker, args: readonly unknown[]): Checker {
  const name = (Object.keys(checkers) as Name[]).find((key) => checkers[key] === create) as Name;
  const options = (args[0] ?? {}) as Options;
  refuseUnknownCheckerOptions(name, args);
  const absent = requiredOptions[name]?.find((option) => options[option] === undefined);
  if (absent !== undefined) {
    throw new HarnessError({
      code: 'bad-usage',
      message: `The checker \`${name}\` needs the option \`${absent}\`.`,
      hint: `\`pitchpole explain ${name}\` describes its options.`,
    });
  }
  const checker = create(...(args as never[]));
  const entry = prerequisites[name];
  return entry === undefined
    ? checker
    : withPrerequisites(checker, typeof entry === 'function' ? entry(options) : entry);
}

const requiredOptions: Partial<Record<Name, readonly string[]>> = {
  admission: ['rate', 'burst'],
  amplification: ['calls', 'attempts'],
  balance: ['gauge', 'atMost'],
  deadline: ['withinMs'],
  isolation: ['withinMs'],
  movement: ['slots', 'atMost'],
  needs: ['of'],
  rates: ['name', 'anomaly', 'claim', 'samples'],
  'self-reports': ['reports'],
  staleness: ['withinMs'],
  'state-machine': ['event', 'initial', 'edges'],
  transfers: ['initial'],
  'partitioning/bystanders': ['withinMs', 'fromMs', 'atLeast'],
  'partitioning/isolated-failure': ['atLeast'],
  'proxy/capacity': ['backends'],
};

const note = (name: unknown): Prerequisites => ({ internal: `the note \`${name}\`` });
const windows: Entry = ({ windowMs, sessionGapMs }) =>
  (windowMs ?? sessionGapMs) === undefined ? { settings: ['windowMs'] } : {};

/** The checker of a built-in target was written for that target, so the type requires an entry for it. */
const prerequisites: Partial<Record<Name, Entry>> & Record<Extract<Name, `${string}/${string}`>, Entry> = {
  amplification: ({ calls, attempts }) => ({ metrics: [String(calls), String(attempts)] }),
  backlog: (limits) => ({ simulator: true, metrics: Object.keys(limits) }),
  balance: ({ gauge }) => ({ metrics: [String(gauge)] }),
  goodput: { everyNodeServes: true },
  invariants: { internal: '`Target.invariants`' },
  isolation: { input: ['to'] },
  movement: (options) => note(options.note ?? 'resized'),
  needs: { simulator: true },
  'self-reports': { simulator: true },
  served: ({ isWell }) => ({ simulator: true, everyNodeServes: isWell === undefined }),
  'state-machine': ({ event }) => note(event),
  traffic: { internal: 'a record of the messages between nodes' },
  'batch/outcomes': { input: ['id'] },
  'bulkhead/pool-size': { state: ['role', 'fullest'], settings: ['poolSize'] },
  'bulkhead/queue-length': { state: ['role', 'longestQueue'], settings: ['queueLength'] },
  'cache/expiry': { output: ['tier'], settings: ['ttlMs', 'staleMs', 'loadMs'] },
  'cache/hit-rate': { output: ['tier'] },
  'cache/stampede': note('load'),
  'fan-out/aggregate': { output: ['total', 'complete', 'missing'] },
  'fan-out/patience': { output: ['complete'], settings: ['deadlineMs'] },
  'partitioning/bystanders': { everyNodeServes: true },
  'partitioning/isolated-failure': { everyNodeServes: true },
  'proxy/capacity': { settings: ['backendWorkers', 'serviceMs'] },
  'proxy/dead-backends': { state: ['up', 'sent'], settings: ['checkEveryMs', 'checkTimeoutMs', 'fall'] },
  'proxy/flapping': note('backend'),
  'rate-limit/books': { internal: "the built-in limiter's accounts" },
  'rate-limit/shares': { internal: 'the built-in quota node `q1`' },
  'recoverable-stream/windows': windows,
  'retry/answers': { output: ['attempts', 'effects'] },
  'retry/backoff': note('retry'),
  'retry/effects': { output: ['attempts', 'effects'] },
  'retry/retry-limits': note('retry'),
  'sampling/estimate': { output: ['share', 'parts'] },
  'sampling/sample-size': { output: ['parts'], settings: ['method', 'size', 'oneOf'] },
  'shadow/comparison': note('compared'),
  'shadow/copies': { state: ['role', 'underWay'], settings: ['copies'] },
  'stream/windows': windows,
};
