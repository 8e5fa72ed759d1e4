/** What happens before the load: the user's `setup`, and a trial that reports mistakes in the invariants at once. */
import type { Connection } from '../../core/model/target.ts';
import type { Completion } from '../../core/model/types.ts';
import { type HttpRequests, overHttp } from '../http-session.ts';
import { pastOf } from '../invariants/past.ts';
import { restore } from '../json.ts';
import { mistake, preview } from '../mistakes.ts';
import { describeThrown } from '../thrown.ts';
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
  setup: (requests: HttpRequests) => Promise<unknown>,
  settings: Settings,
): Promise<void> {
  const completion = await inTime(
    overHttp(connection, connection.node, { ...patient(settings), isRead: false }, async (requests) => {
      await setup(requests);
      return { type: 'ok', output: null };
    }).catch((error: unknown): Completion => ({ type: 'info', error: describeThrown(error) })),
    setupLimitMs,
  );
  if (completion.type === 'ok') return;
  const reason = completion.error === 'precondition' ? preview(completion.output) : completion.error;
  throw mistake(
    `\`setup\` failed: ${reason}.`,
    'Check its requests, and that the health check waits until the service is ready.',
  );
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
