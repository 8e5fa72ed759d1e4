/** The client that performs actions and the reads of invariants. */
import { drawnInputOf, stepInputOf } from '../../core/model/flow-step.ts';
import type { ClientFactory, Connection } from '../../core/model/target.ts';
import type { Completion, CompletionNotes, Invocation } from '../../core/model/types.ts';
import { HarnessError } from '../../core/util/errors.ts';
import { type HttpOptions, sessionOptions } from '../http/session.ts';
import type { Invariant } from '../invariants/invariant.ts';
import { placeOf, type Stored, store } from '../json.ts';
import { mistake, preview } from '../mistakes.ts';
import { describeThrown, isAssertion, isProgrammingError } from '../thrown.ts';
import type { Users } from '../users/login.ts';
import { type VisitOptions, visit } from '../users/visitors.ts';
import type { ResolvedAction } from './action.ts';
import { edited, lastSent, partsOf, type Sent } from './edits.ts';
import { watchOutputs } from './steps.ts';
import type { Application } from './workload.ts';

export type Settings = Omit<VisitOptions, 'isRead'>;

/** A read may scan a whole table, and `setup` may create many rows. */
const patientTimeoutMs = 10_000;
/** A driver of the user's may have no timeout, and an operation that never ends would block its client for good. */
const timeoutsPerOperation = 5;
const maxOutputMb = 32;

/** An application takes responsibility for a request when it answers 202, and its invariants check that it does the work. */
export const settingsOf = (options: HttpOptions = {}, users?: Users): Settings => ({
  ...sessionOptions('`http`', { timeoutMs: 2000, trustAccepted: true, ...options }),
  hasExactIntegers: true,
  users,
});

export const patient = (settings: Settings): Settings => ({
  ...settings,
  timeoutMs: Math.max(settings.timeoutMs, patientTimeoutMs),
});

export const clientOf =
  ({ actions, invariants }: Application, settings: Settings): ClientFactory =>
  (connection) => ({
    close() {},
    invoke(invocation, done) {
      const action = actions.get(invocation.action);
      const invariant = invariants.find(({ name }) => name === invocation.action);
      // A probe may be held, or wait for one that is.
      const own = stepInputOf(invocation)?.isProbe ? patient(settings) : settings;
      const limitMs = timeoutsPerOperation * own.timeoutMs;
      return new Promise<Completion>((resolve, reject) => {
        let pending: Promise<Completion>;
        if (action !== undefined) pending = perform(connection, action, invocation, own);
        else if (invariant !== undefined) pending = read(connection, invariant, settings);
        else return resolve({ type: 'fail', error: `the client has no \`${invocation.action}\``, kind: 'unsupported' });
        pending.then(resolve, reject);
        const error = `no answer within ${limitMs} ms`;
        const type = action === undefined || action.step?.isRead ? 'fail' : 'info';
        connection.after(limitMs * 1e6, () => resolve({ type, error, kind: 'timeout' }));
      }).then(done);
    },
  });

class Rejection extends Error {}

const reject = (reason: string): never => {
  throw new Rejection(reason);
};

async function perform(
  connection: Connection,
  action: ResolvedAction,
  invocation: Invocation,
  settings: Settings,
): Promise<Completion> {
  const { action: name, key = '', node } = invocation;
  const { step } = action;
  const isRead = step?.isRead === true;
  const isProbe = stepInputOf(invocation)?.isProbe === true;
  const owner = `The ${step ? 'step' : 'action'} \`${name}\``;
  const { outputs, missing, uses } = watchOutputs(name, stepInputOf(invocation)?.outputs ?? {});
  const input = structuredClone(step ? drawnInputOf(invocation) : invocation.input);
  const turn = Number(/\d+$/.exec(key)?.[0] ?? 0) % (settings.users?.count ?? 1);
  const { user = turn, inSecondSession = false, edit } = stepInputOf(invocation) ?? {};
  const who = { node, key, user, inSecondSession };
  const sent: Sent = { uses };
  if (isProbe) lastSent(connection).set(name, sent);
  const rewrite: Settings['rewrite'] = (...request) => {
    sent.parts = partsOf(...request);
    return edit === undefined ? request : edited(...request, edit);
  };
  const options = { ...settings, isRead, follows: 'all', ...(isProbe && { rewrite }) } as const;
  const completion = await visit(connection, options, who, async (context, session) => {
    const refuseMissing = (error?: unknown): void => {
      if (missing() === undefined || !(isProgrammingError(error) || session.hasRequested(/\bundefined\b/))) return;
      throw mistake(`${owner} ${missing()}.`, 'Return that value from the earlier step, or use another.');
    };
    try {
      const result = await action.run({ ...context, key, input, reject, ...(step && { outputs }) });
      refuseMissing();
      // A lookup that finds nothing may be one step of an action, but not all of it.
      const { notFound, ...others } = session.notes();
      return success(bounded(name, result), {
        ...others,
        ...(isProbe && session.writes() > 1 && { writes: session.writes() }),
        ...(isProbe && session.isNewVisitor() && { newVisitor: true }),
        ...(notFound && !session.hasReached() && { notFound }),
      });
    } catch (error) {
      if (error instanceof Rejection) return { type: 'fail', error: error.message, kind: 'precondition' };
      refuseMissing(error);
      throw error;
    }
  }).catch((error: unknown): Completion => {
    const isMistake = error instanceof HarnessError || isProgrammingError(error);
    if (isProbe && isMistake)
      return {
        type: isRead ? 'fail' : 'info',
        error: describeThrown(error),
        kind: 'other',
        notes: { thrown: 'error' },
      };
    return thrown(error, isRead ? 'fail' : 'info', owner);
  });
  const lack = completion.type === 'ok' && completion.notes?.notFound === undefined ? undefined : missing();
  return lack === undefined ? completion : { ...completion, notes: { ...completion.notes, missing: lack } };
}

/** During a fault, a read can go wrong in many ways. The checker decides whether that matters. */
export function read(connection: Connection, invariant: Invariant, settings: Settings): Promise<Completion> {
  return visit(connection, { ...patient(settings), isRead: true }, { user: 0 }, async (context, session) => {
    const result = await invariant.read?.(context);
    if (result instanceof Set && invariant.account !== undefined) {
      throw mistake(
        `The \`read\` of the invariant \`${invariant.name}\` returned a Set, which cannot show a duplicate.`,
        'Return an array.',
      );
    }
    const stored = bounded(invariant.name, result);
    const { json, nan } = stored;
    if (result !== undefined && nan === undefined && invariant.accepts(json)) return success(stored, session.notes());
    const error = `it returned ${nan ? `NaN${placeOf(nan)}` : `${preview(result)} instead of ${invariant.expects}`}`;
    return { type: 'fail', error, kind: 'bad-request', notes: { ...session.notes(), unusable: true } };
  }).catch((error: unknown) => thrown(error, 'fail', `The \`read\` of the invariant \`${invariant.name}\``));
}

function bounded(name: string, result: unknown): Stored {
  const stored = store(result);
  if (stored.size <= maxOutputMb * 1e6) return stored;
  throw mistake(
    `\`${name}\` returned ${Math.round(stored.size / 1e6)} MB, but a history stores at most ${maxOutputMb} MB per operation.`,
    'Return only the part that the invariants need.',
  );
}

function success({ json, numbers }: Stored, ofRequests: CompletionNotes): Completion {
  const notes = { ...ofRequests, ...(numbers.length > 0 && { numbers }) };
  return { type: 'ok', output: json, ...(Object.keys(notes).length > 0 && { notes }) };
}

/** @throws HarnessError for a programming error, which says nothing about the service */
function thrown(error: unknown, type: 'fail' | 'info', owner: string): Completion {
  if (error instanceof HarnessError && error.code === 'bad-usage') throw error;
  const text = describeThrown(error);
  if (isProgrammingError(error)) {
    const hint = `Fix the function.${/\bnull\b/.test(text) ? ' Note that `get` returns null for a 404.' : ''}`;
    throw new HarnessError({ code: 'broken', message: `${owner} threw ${text}.`, hint, cause: error });
  }
  // Its words may quote a response, so only its code can say that a driver got no answer.
  const code = String(Object(error).code);
  if (/^E(CONN|HOST|NET|PIPE)/.test(code)) return { type, error: text, kind: 'unreachable' };
  if (/TIMED?OUT/.test(code)) return { type, error: text, kind: 'timeout' };
  return { type, error: text, kind: 'other', notes: { thrown: isAssertion(error) ? 'assertion' : 'error' } };
}
