/** `pitchpole test`: the command line of `maelstrom test`. It is `run -w process` with Maelstrom's default workload and node count. */

import type { Context } from '../../controller/context.ts';
import { run } from '../../controller/running/run.ts';
import { shellWord } from '../../harness/core/util/shell.ts';
import { refuseMaelstromOnly } from '../help/unsupported-flags.ts';

interface Flags {
  readonly bin?: string;
  readonly [name: string]: unknown;
}

/** @param words the arguments after the options, which are passed to the program */
export async function test(context: Context, words: readonly string[], flags: Flags): Promise<number> {
  refuseMaelstromOnly(flags);
  const { bin, nodeCount = '5', workload = 'lin-kv' } = flags;
  const command = bin === undefined ? {} : { bin: [bin, ...words.map(shellWord)].join(' ') };
  return run(context, [], { ...flags, ...command, nodeCount, workload, world: 'process' });
}
