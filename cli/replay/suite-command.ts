/** The replay of a suite's run needs its command again, and that of a database needs its stack. */

import type { Context } from '../../controller/context.ts';
import { withDatabaseOf } from '../../controller/databases/choose.ts';
import { commandNeeded, type Project } from '../../controller/lookup.ts';
import type { History } from '../../harness/core/model/types.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';

/** @throws HarnessError unless a command follows `--` exactly if the stored run had one */
export async function withCommand(
  context: Context,
  project: Project,
  what: string,
  stored: History | undefined,
  flags: { readonly compose?: readonly string[] },
): Promise<Project> {
  const { afterDashes = [] } = context;
  const command = afterDashes.slice(afterDashes[0] === what ? 1 : 0);
  const { suite, world, pattern = '' } = stored?.header ?? {};
  if (suite === undefined && command.length === 0)
    return withDatabaseOf(context, project, pattern || what, { world, ...flags }, stored?.header.nodes);
  if (suite === undefined) {
    const message = `\`${what}\` is not the history of a run with a command after \`--\`.`;
    throw new HarnessError({ code: 'bad-usage', message, hint: 'Remove the command.' });
  }
  if (command.length === 0) throw commandNeeded(suite);
  return (await import('../suite-project.ts')).projectWithSuite(context, project, [pattern], command, flags);
}
