/** Runs the user's command that sends requests. */
import { HarnessError } from '#harness/core/util/errors';
import { runAtTheEnd } from './at-the-end.ts';

interface CommandOptions {
  readonly folder: string;
  /** In addition to those of this process. */
  readonly variables: Readonly<Record<string, string>>;
  readonly signal: AbortSignal;
  /** It gets the terminal. Otherwise it has no input, prints to stderr, and none of its processes outlives it or this process. */
  readonly isInteractive: boolean;
}

/** The process group `$1` gets 2 s to end. */
const endGroupScript = `
kill -s TERM -- "-$1" || exit
for _ in 1 2 3 4 5 6 7 8 9 10; do
  sleep 0.2
  kill -s 0 -- "-$1" || exit
done
kill -s KILL -- "-$1"`;

/**
 * Resolves to how the command ended, such as `exit code 1`, if it failed.
 *
 * @throws HarnessError if it cannot be started
 */
export async function runCommand(
  [program = '', ...args]: readonly string[],
  { folder, variables, signal, isInteractive }: CommandOptions,
): Promise<string | undefined> {
  const { execa } = await import('execa');
  const child = execa(program, args, {
    cwd: folder,
    env: variables,
    cancelSignal: signal,
    forceKillAfterDelay: 2000,
    reject: false,
    detached: !isInteractive,
    stdio: isInteractive ? 'inherit' : ['ignore', 2, 2],
  });
  const endGroup =
    isInteractive || child.pid === undefined ? undefined : runAtTheEnd(endGroupScript, String(child.pid));
  const { failed, code, exitCode, signal: killedBy } = await child;
  await endGroup?.();
  if (code === 'ENOENT' || code === 'EACCES') {
    const message = `\`${program}\` ${code === 'ENOENT' ? 'was not found' : 'is not executable'}.`;
    throw new HarnessError({ code: 'bad-usage', message, hint: 'Correct the command.' });
  }
  return failed ? (killedBy ?? `exit code ${exitCode}`) : undefined;
}
