/**
 * The settings that apply only to Maelstrom programs (`-w process`). They keep Maelstrom's names and meanings, so that
 * commands from the Gossip Glomers challenges work unchanged.
 */

import { friendly, isModel, suggestModel } from 'pitchpole/elle-ts';
import { quantileNames } from '../../checkers/consistency/spread.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { topologies } from '../../targets/programs/topologies.ts';
import { row } from '../options/row.ts';
import * as read from '../options/values.ts';

const none = { fallback: undefined as string | undefined, fallbackText: 'none' };
const asTheWorkload = { fallback: undefined as number | undefined, fallbackText: 'set by the workload' };

export const programRows = {
  bin: row({
    flags: '--bin <command>',
    about: 'Run this command as each node. It must speak the Maelstrom protocol.',
    read: read.word,
    ...none,
  }),
  consistency: row({
    flags: '--consistency <level>',
    also: { flags: '--consistency-models <levels>' },
    about: 'Check this isolation level, such as serializable (txn-list-append and txn-rw-register).',
    read: levels,
    fallback: undefined as string | undefined,
    fallbackText: 'strict-serializable',
  }),
  availability: row({
    flags: '--availability <share>',
    about: 'Require this share of operations to succeed: `total`, or a number from 0 to 1.',
    read: share,
    fallback: undefined as number | undefined,
    fallbackText: 'not checked',
  }),
  expect: row({
    flags: '--expect <bounds>',
    about: `Set limits, such as "msgs-per-op<30,median<400ms,max<600ms". Latency figures: ${quantileNames.join(', ')}.`,
    read: bounds,
    fallback: undefined as string | undefined,
    fallbackText: 'no limits',
  }),
  latency: row({
    flags: '--latency <ms>',
    about: 'Set the mean message delay between nodes, and between nodes and services.',
    read: read.millisecondsOrDuration,
    fallback: undefined as number | undefined,
    fallbackText: '0.5 ms between nodes, a few ms to services',
  }),
  latencyDist: row({
    flags: '--latency-dist <name>',
    about: 'Set the distribution of --latency: constant, uniform or exponential.',
    read: read.choice('constant', 'uniform', 'exponential'),
    fallback: 'constant' as 'constant' | 'uniform' | 'exponential',
  }),
  topology: row({
    flags: '--topology <name>',
    about: `Set the topology that broadcast nodes receive: ${Object.keys(topologies).join(', ')}.`,
    read: read.choice(...(Object.keys(topologies) as (keyof typeof topologies)[])),
    fallback: 'grid' as keyof typeof topologies,
  }),
  nemesisInterval: row({
    flags: '--nemesis-interval <seconds>',
    about: 'Set the mean duration of each --nemesis fault, and of the pause after it.',
    read: read.secondsOrDuration,
    fallback: undefined as number | undefined,
    fallbackText: 'a mix of short and long faults',
  }),
  keyCount: row({
    flags: '--key-count <count>',
    about: 'Set the number of keys in use at a time.',
    read: read.wholeNumber(1, 10_000),
    ...asTheWorkload,
  }),
  maxTxnLength: row({
    flags: '--max-txn-length <count>',
    about: 'Set the maximum number of steps in a transaction.',
    read: read.wholeNumber(1, 1000),
    ...asTheWorkload,
  }),
  maxWritesPerKey: row({
    flags: '--max-writes-per-key <count>',
    about: 'Replace a key with a new one after this many writes.',
    read: read.wholeNumber(1, 1_000_000),
    ...asTheWorkload,
  }),
  lowerCommits: row({
    flags: '--lower-commits <rule>',
    about: 'Say whether a commit of a lower offset may move the committed offset back: rewind or ignore (kafka).',
    read: read.choice('rewind', 'ignore'),
    fallback: undefined as 'rewind' | 'ignore' | undefined,
    fallbackText: 'ignore in a run with faults, otherwise rewind',
  }),
  logStderr: row({
    flags: '--log-stderr',
    about: "Print the nodes' standard error while they run.",
    read: read.yesOrNo,
    fallback: false,
  }),
} as const;

/**
 * Applies Maelstrom's conventions if `--bin` is given: the world defaults to `process`, and `-w` may name the workload.
 *
 * @param flags the parsed command line
 * @param workloads all workloads by name
 */
export function asProgram(
  flags: Readonly<Record<string, unknown>>,
  workloads: Readonly<Record<string, unknown>>,
): Readonly<Record<string, unknown>> {
  const { bin, world = 'process', ...rest } = flags;
  if (bin === undefined) return flags;
  const isWorkload = typeof world === 'string' && Object.hasOwn(workloads, world);
  return isWorkload ? { workload: world, ...rest, bin, world: 'process' } : { ...rest, bin, world };
}

/** Parses a comma-separated list of isolation levels into the names that elle-ts uses. */
function levels(text: string, name: string): string {
  const names = text.split(',').map((level) => friendly(level.trim()));
  const unknown = names.find((level) => !isModel(level));
  if (unknown === undefined) return names.join(',');
  const near = suggestModel(unknown);
  throw new HarnessError({
    code: 'bad-usage',
    message: `Unknown isolation level \`${unknown}\` for ${name}.`,
    hint: near === undefined ? 'Use a level such as read-committed or serializable.' : `Did you mean \`${near}\`?`,
  });
}

function share(text: string, name: string): number {
  const value = text === 'total' ? 1 : Number(text);
  if (text.trim() !== '' && value >= 0 && value <= 1) return value;
  throw invalidValue(text, name, 'Use `total`, or a number from 0 to 1.');
}

/** Validates the limits but keeps the text, which reports show in the command that reproduces the run. */
function bounds(text: string, name: string): string {
  boundsOf(text, name);
  return text;
}

export interface Bounds {
  readonly messagesPerOperation?: number;
  readonly latencies: Readonly<Record<string, number>>;
}

/** @throws HarnessError that names the invalid part */
export function boundsOf(text: string, name = '--expect'): Bounds {
  const latencies: Record<string, number> = {};
  let messagesPerOperation: number | undefined;
  for (const part of text.split(',')) {
    const [, figure = '', limit = ''] = /^\s*([a-z0-9-]+)\s*<\s*(\S+)\s*$/.exec(part) ?? [];
    if (figure === 'msgs-per-op') messagesPerOperation = read.positiveNumber(limit, `${name} ${figure}`);
    else if (quantileNames.some((quantile) => quantile === figure)) {
      latencies[figure] = read.millisecondsOrDuration(limit, `${name} ${figure}`);
    } else {
      const known = ['msgs-per-op', ...quantileNames].join(', ');
      throw invalidValue(part, name, `Use limits such as "msgs-per-op<30,median<400ms". Available figures: ${known}.`);
    }
  }
  return { latencies, ...defined({ messagesPerOperation }) };
}

const invalidValue = (text: string, name: string, hint: string): HarnessError =>
  new HarnessError({ code: 'bad-usage', message: `Invalid value \`${text}\` for ${name}.`, hint });
