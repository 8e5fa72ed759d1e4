/** Lets the user's functions run a command in one of the run's containers, because many systems are operated through a tool. */
import type { Connection } from '../core/model/target.ts';
import { errorMessage, Refusal } from '../core/util/errors.ts';
import type { Session } from './http/session.ts';
import { preview } from './mistakes.ts';

export const execOf =
  ({ stack }: Connection, { timeoutMs, bypass }: Pick<Session, 'timeoutMs' | 'bypass'>) =>
  async (container: string, command: readonly (string | number)[]): Promise<string> => {
    const isWord = (word: unknown): boolean => typeof word === 'string' || typeof word === 'number';
    // The command is not shown, because it may have a password.
    if (!Array.isArray(command) || command.length === 0 || !command.every(isWord)) {
      throw new Refusal(
        '`exec` needs the name of a container, and a list of strings or numbers.',
        "Write `exec('db', ['pg_ctl', 'promote'])`, or `['sh', '-c', '…']` for a shell.",
      );
    }
    if (stack?.exec === undefined)
      throw new Refusal('`exec` needs containers.', 'Run with `-w docker`, or send a request in its place.');
    const names = new Set([...stack.containers].flatMap(([name, { aliases = [] }]) => [name, ...aliases]));
    if (!names.has(container))
      throw new Refusal(
        `\`exec\` found no container ${preview(container)}.`,
        `Choose one of ${[...names].join(', ')}.`,
      );
    bypass();
    return stack.exec(container, command.map(String), timeoutMs).catch((error: unknown) => {
      throw new Error(`\`${String(command[0]).split(' ')[0]}\` failed in ${container} (${errorMessage(error)})`);
    });
  };
