/**
 * Settings that only programs of one's own have (`-w process`). Maelstrom's options keep their names and meanings, so that a
 * command from the Gossip Glomers challenges can be pasted.
 */

import { friendly, isModel, suggestModel } from 'pitchpole/elle-ts';
import { quantileNames } from '../../checkers/consistency/spread.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { topologies } from '../../targets/programs/topologies.ts';
import { row } from '../options/row.ts';
import * as read from '../options/values.ts';

const none = { fallback: undefined as string | undefined, fallbackText: 'none' };
const asTheWorkload = { fallback: undefined as number | undefined, fallbackText: 'as the workload says' };

export const programRows = {
  bin: row({
    flags: '--bin <command>',
    about: 'the program that is a node, in the Maelstrom protocol; for the world process',
    read: read.word,
    ...none,
  }),
  consistency: row({
    flags: '--consistency <level>',
    also: { flags: '--consistency-models <levels>' },
    about: 'program: what its transactions must be, such as serializable; for txn-list-append and txn-rw-register',
    read: levels,
    fallback: undefined as string | undefined,
    fallbackText: 'strict-serializable',
  }),
  availability: row({
    flags: '--availability <share>',
    about: 'program: `total`, or which share of all operations must be ok, from 0 to 1',
    read: share,
    fallback: undefined as number | undefined,
    fallbackText: 'not judged',
  }),
  expect: row({
    flags: '--expect <bounds>',
    about: `program: bounds such as "msgs-per-op<30,median<400ms,max<600ms"; of latency there are ${quantileNames.join(', ')}`,
    read: bounds,
    fallback: undefined as string | undefined,
    fallbackText: 'only measured',
  }),
  latency: row({
    flags: '--latency <ms>',
    about: 'program: mean delay of a message between nodes, and between nodes and services',
    read: read.millisecondsOrDuration,
    fallback: undefined as number | undefined,
    fallbackText: 'half a millisecond, and a few to services',
  }),
  latencyDist: row({
    flags: '--latency-dist <name>',
    about: 'program: how --latency is distributed: constant, uniform or exponential',
    read: read.choice('constant', 'uniform', 'exponential'),
    fallback: 'constant' as 'constant' | 'uniform' | 'exponential',
  }),
  topology: row({
    flags: '--topology <name>',
    about: `program: who is whose neighbour in broadcast: ${Object.keys(topologies).join(', ')}`,
    read: read.choice(...(Object.keys(topologies) as (keyof typeof topologies)[])),
    fallback: 'grid' as keyof typeof topologies,
  }),
  nemesisInterval: row({
    flags: '--nemesis-interval <seconds>',
    about: 'program: how long a fault of --nemesis lasts, and how long the pause after it, on the average',
    read: read.secondsOrDuration,
    fallback: undefined as number | undefined,
    fallbackText: 'partitions 1 to 2 s and 5 to 15 s in turn, others a tenth to a fifth of the load',
  }),
  keyCount: row({
    flags: '--key-count <count>',
    about: 'program: keys in use at one time',
    read: read.wholeNumber(1, 10_000),
    ...asTheWorkload,
  }),
  maxTxnLength: row({
    flags: '--max-txn-length <count>',
    about: 'program: most steps of a transaction',
    read: read.wholeNumber(1, 1000),
    ...asTheWorkload,
  }),
  maxWritesPerKey: row({
    flags: '--max-writes-per-key <count>',
    about: 'program: after so many writes a key is replaced by a fresh one',
    read: read.wholeNumber(1, 1_000_000),
    ...asTheWorkload,
  }),
  logStderr: row({
    flags: '--log-stderr',
    about: 'program: show what the nodes write to standard error while they run',
    read: read.yesOrNo,
    fallback: false,
  }),
} as const;

/**
 * Who gives a program wants it to be run, and may name its workload with `-w`, as for Maelstrom.
 *
 * @param flags as they were typed, by key
 * @param workloads all that there are, by name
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

/** One level or several with commas between, each by the name that elle-ts knows it by. */
function levels(text: string, name: string): string {
  const names = text.split(',').map((level) => friendly(level.trim()));
  const unknown = names.find((level) => !isModel(level));
  if (unknown === undefined) return names.join(',');
  const near = suggestModel(unknown);
  throw new HarnessError({
    code: 'bad-usage',
    message: `${name} does not know the level \`${unknown}\`.`,
    hint: near === undefined ? 'docs/check-a-history.md lists them.' : `Did you mean \`${near}\`?`,
  });
}

function share(text: string, name: string): number {
  const value = text === 'total' ? 1 : Number(text);
  if (text.trim() !== '' && value >= 0 && value <= 1) return value;
  throw wrong(text, name, 'Give `total`, or a number from 0 to 1.');
}

/** The text is kept: it stands in the command that a report offers. */
function bounds(text: string, name: string): string {
  boundsOf(text, name);
  return text;
}

export interface Bounds {
  readonly messagesPerOperation?: number;
  readonly latencies: Readonly<Record<string, number>>;
}

/** @throws HarnessError that names the part which is no bound. */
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
      throw wrong(part, name, `Give bounds such as "msgs-per-op<30,median<400ms"; there are ${known}.`);
    }
  }
  return { latencies, ...defined({ messagesPerOperation }) };
}

const wrong = (text: string, name: string, hint: string): HarnessError =>
  new HarnessError({ code: 'bad-usage', message: `${name} does not take \`${text}\`.`, hint });
