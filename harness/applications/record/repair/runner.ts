/** Runs a plan as the code that the config file will have, so that no replay tests anything else. */
import type { Connection } from '#harness/core/model/target';
import { resolveActions } from '#harness/service/actions/action';
import { clientOf, patient, settingsOf } from '#harness/service/actions/client';
import { flow } from '#harness/service/actions/flow';
import { between, freshLike } from '#harness/service/actions/values';
import { setupOf } from '#harness/service/context';
import { LoginError } from '#harness/service/http/errors';
import { library } from '#harness/service/library';
import type { Service } from '#harness/service/service';
import { memberOf } from '#harness/service/users/visitors';
import type { Tap } from '../capture/tap.ts';
import { type Replay, replay } from '../check/replay.ts';
import type { Plan } from '../plan/model.ts';
import { sourceOf } from '../write/code.ts';
import { type Program, programOf, type Site } from '../write/config.ts';
import { setupDataOf } from '../write/flow.ts';
import { helpers } from '../write/helpers.ts';

/** Gives keys as long as those of `races`, so that a limit on the length of a name shows now. */
export function createKeys(): (flowName: string) => string {
  let number = 100_000;
  return (flowName) => `${flowName}-${number++}`;
}

export type Runner = (flowName: string, plan: Plan) => Promise<Replay>;

export function createRunner(site: Site, tap: Tap): Runner {
  const nextKey = createKeys();
  /** By the code of their login. Each logs in once, because logins are slow and often limited. */
  const connections = new Map<string, Connection>();
  return async (name, plan) => {
    const program = programOf(site, [{ name, plan }]);
    const { actions = {}, http, users } = await evaluate(program);
    const settings = settingsOf(http, users);
    const login = sourceOf(program.options.users ?? null) + JSON.stringify(plan.login?.content);
    const { stack } = tap.connection;
    const connection = connections.get(login) ?? { ...tap.connection, ...(stack && { stack: Object.create(stack) }) };
    connections.set(login, connection);
    setupOf(connection).data = setupDataOf(plan);
    const key = nextKey(name);
    try {
      if (users) await memberOf(connection, connection.node, { ...patient(settings), isRead: false }, 0).credentials();
    } catch (error) {
      if (!(error instanceof LoginError) || plan.login === undefined) throw error;
      return { key, answers: new Map(), changes: [], failure: { step: plan.login, error: error.message } };
    }
    const client = clientOf({ actions: resolveActions(actions), invariants: [] }, settings)(connection, {});
    return replay(client, tap, name, plan, key);
  };
}

/** Recorded text is in the code only as string literals: see `code.ts`. */
async function evaluate({ flows, options, uses, variables, uploads }: Program): Promise<Partial<Service>> {
  const source = [helpers.multipart, helpers.rejectErrors, ...flows, `const service = ${sourceOf(options)};`].join(
    '\n',
  );
  const { code } = await library<typeof import('esbuild')>('esbuild').transform(source, { loader: 'ts' });
  const upload = (path: string, name: string, type: string): File =>
    new File([Buffer.from(uploads.get(path)?.bytes ?? [])], name, { type });
  const scope = { flow, between, freshLike, upload, ...Object.fromEntries(variables.among(uses)) };
  return new Function(...Object.keys(scope), `${code}\nreturn service;`)(...Object.values(scope));
}
