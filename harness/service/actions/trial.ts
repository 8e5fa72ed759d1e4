/** What happens before the load: the user's `setup`, the logins, and a trial that reports mistakes in the invariants at once. */
import type { Connection } from '../../core/model/target.ts';
import type { Completion } from '../../core/model/types.ts';
import { HarnessError } from '../../core/util/errors.ts';
import { type SetupData, setupOf } from '../context.ts';
import { LoginError } from '../http/errors.ts';
import { pastOf } from '../invariants/past.ts';
import { restore } from '../json.ts';
import { mistake, preview } from '../mistakes.ts';
import { describeThrown } from '../thrown.ts';
import { memberOf, type UserContext, visit } from '../users/visitors.ts';
import { patient, read, type Settings } from './client.ts';
import { requestOf } from './requests.ts';
import type { Application } from './workload.ts';

/** How often a read is tried before the load. A service may be healthy shortly before its dependencies are. */
const trialAttempts = 20;
const setupLimitMs = 300_000;

/** In the simulator, the global timers run in simulated time. Those of `node:timers` do not. */
const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

const inTime = (pending: Promise<Completion>, limitMs: number): Promise<Completion> =>
  new Promise((resolve, reject) => {
    const timer = setTimeout(resolve, limitMs, { type: 'info', error: `no answer within ${limitMs} ms` });
    pending.then(resolve, reject).finally(() => clearTimeout(timer));
  });

/** @throws HarnessError if `setup` fails */
export async function setUp(
  connection: Connection,
  setup: (context: UserContext) => Promise<unknown>,
  settings: Settings,
): Promise<void> {
  const completion = await inTime(
    visit(connection, { ...patient(settings), isRead: false, follows: 'all' }, {}, async (context) => {
      setupOf(connection).data = ((await setup(context)) ?? {}) as SetupData;
      return { type: 'ok', output: null };
    }).catch((error: unknown): Completion => {
      if (error instanceof HarnessError) throw error;
      return { type: 'info', error: describeThrown(error) };
    }),
    setupLimitMs,
  );
  if (completion.type === 'ok') return;
  const reason = completion.error === 'precondition' ? preview(completion.output) : completion.error;
  throw mistake(
    `\`setup\` failed: ${reason}.`,
    'Check its requests, and that the health check waits until the service is ready.',
  );
}

/** @throws HarnessError if a login fails */
export async function logInAll(connection: Connection, settings: Settings): Promise<void> {
  const options = { ...patient(settings), isRead: false };
  for (let [index, attempt] = [0, 1]; index < (settings.users?.count ?? 1);) {
    try {
      await memberOf(connection, connection.node, options, index).credentials();
      index++;
    } catch (error) {
      if (!(error instanceof LoginError)) throw error;
      // A proxy may be up before the application is. A wrong password is not repeated, since that may lock the account.
      const isEarly = error.kind === 'unreachable' || /: HTTP 50[234]/.test(error.message);
      if (!isEarly || attempt++ === trialAttempts)
        throw mistake(
          `T${error.message.slice(1)}.`,
          'Check `users.login`, and that the account exists. `setup` runs first, and can create it.',
        );
      await pause(250);
    }
  }
}

/** Calls every function of the application that has no effect on the service. @throws HarnessError for a mistake in one */
export async function tryOut(
  connection: Connection,
  { actions, invariants }: Application,
  settings: Settings,
): Promise<void> {
  for (const [name, action] of actions) requestOf(name, action, 0, connection.random);
  for (const invariant of invariants.filter(({ read }) => read !== undefined)) {
    let completion: Completion = { type: 'ok', output: null };
    for (let attempt = 0; attempt < trialAttempts; attempt++) {
      completion = await inTime(read(connection, invariant, settings), patient(settings).timeoutMs);
      if (completion.type === 'ok' || completion.notes?.unusable || /^no answer/.test(completion.error)) break;
      await pause(100);
    }
    if (completion.type !== 'ok') {
      throw mistake(
        `The \`read\` of the invariant \`${invariant.name}\` failed before the load: ${completion.error}.`,
        /127\.0\.0\.1:2\b/.test(completion.error)
          ? '`at` and `address` need the name of a running service and a published port. With Compose, publish one like this: `composeFile(file, { ports: { db: [5432] } })`.'
          : 'Fix the function. Note that `get` returns null for a 404, and so does SQL for the sum of no rows.',
      );
    }
    for (const check of [invariant.always, invariant.eventually, invariant.sometimes]) {
      check?.(restore(completion), pastOf([]), restore(completion));
    }
  }
}
