/** A command line as a person types it in a folder, without a process of its own. */
import { runProgram } from '../program.ts';

export async function typeIn(folder: string, words: readonly string[], variables: Record<string, string> = {}) {
  const written = { out: '', err: '' };
  const screen = (to: 'out' | 'err') => ({
    write(text: string) {
      written[to] += text;
    },
    ...{ live: false, columns: 100, colors: 0 as const, now: () => 0 },
  });
  const code = await runProgram(words, {
    ...{ version: '1.2.3', stdout: screen('out'), stderr: screen('err'), variables, folder },
    signal: new AbortController().signal,
  });
  return { code, ...written };
}
