/** The replay of a suite's run needs its command again. */

import type { Context } from '../../controller/context.ts';
import { commandNeeded, type Project } from '../../controller/lookup.ts';
import { refuseCompose } from '../../controller/options/refuse.ts';
import type { History } from '../../harness/core/model/types.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';

/** @throws HarnessError unless a command follows `--` exactly if the stored run had one */
export async function withCommand(
  context: Context,
  project: Project,
  what: string,
  stored: History | undefined,
  compose: readonly string[] | undefined,
): Promise<Project> {
  const { afterDashes = [] } = context;
  const command = afterDashes.slice(afterDashes[0] === what ? 1 : 0);
  const { suite, pattern = '' } = stored?.header ?? {};
  if (suite === undefined) refuseCompose(compose);
  if (suite === undefined && command.length === 0) return project;
  if (suite === undefined) {
    const message = `\`${what}\` is not the history of a run with a command after \`--\`.`;
    throw new HarnessError({ code: 'bad-usage', message, hint: 'Remove the command.' });
  }
  if (command.length === 0) throw commandNeeded(suite);
  return (await import('../suite-project.ts')).projectWithSuite(context, project, [pattern], command, compose);
}
