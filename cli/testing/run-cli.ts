import { runProgram } from '../program.ts';

/** Runs a command line in this process, with `folder` as the working directory, and captures its output. */
export async function runCli(folder: string, words: readonly string[], variables: Record<string, string> = {}) {
  const output = { out: '', err: '' };
  const screen = (stream: 'out' | 'err') => ({
    write(text: string) {
      output[stream] += text;
    },
    live: false,
    columns: 100,
    colors: 0 as const,
    now: () => 0,
  });
  const code = await runProgram(words, {
    version: '1.2.3',
    stdout: screen('out'),
    stderr: screen('err'),
    variables,
    folder,
    signal: new AbortController().signal,
  });
  return { code, ...output };
}
