import { execa } from 'execa';

/** Runs a shell script when the returned function is called, or when this process ends, even by `kill -9`: both close its input. */
export function runAtTheEnd(script: string, argument: string): () => Promise<unknown> {
  const shell = execa('/bin/sh', ['-c', `read -r _\n${script}`, 'sh', argument], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
    // Windows has no such shell.
    reject: false,
  });
  return async () => {
    shell.stdin.end();
    await shell;
  };
}
