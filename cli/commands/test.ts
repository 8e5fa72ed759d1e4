/**
 * `pitchpole test`: a run of somebody's own program, typed as for `maelstrom test`. Where nothing is said the workload and
 * the number of nodes are Maelstrom's; all else is as `run -w process` has it.
 */
import { shellWord } from '../../harness/core/util/shell.ts';
import type { Context } from '../context.ts';
import { refuseMaelstromOnly } from '../maelstrom/unsupported-flags.ts';
import { run } from './run.ts';

interface Flags {
  readonly bin?: string;
  readonly [name: string]: unknown;
}

/** @param words what follows the options: more words of the program's command */
export async function test(context: Context, words: readonly string[], flags: Flags): Promise<number> {
  refuseMaelstromOnly(flags);
  const { bin, nodes = flags.nodeCount ?? '5', workload = 'lin-kv' } = flags;
  const command = bin === undefined ? {} : { bin: [bin, ...words.map(shellWord)].join(' ') };
  return run(context, [], { ...flags, ...command, nodes, workload, world: 'process' });
}
