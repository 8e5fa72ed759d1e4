/** The `users` option, and one login. */
import { hasErrorKind } from '../../core/measure/outcomes.ts';
import type { Connection } from '../../core/model/target.ts';
import type { Completion, JsonObject, NodeId } from '../../core/model/types.ts';
import { secretsInText } from '../../core/secrets/classify.ts';
import type { RequestRecorder } from '../../core/trace/trace.ts';
import { HarnessError } from '../../core/util/errors.ts';
import { contextOf, type ServiceContext } from '../context.ts';
import { LoginError } from '../http/errors.ts';
import type { Credentials } from '../http/redirects.ts';
import { type HttpHeaders, mergeHeaders } from '../http/request.ts';
import { overHttp, type SessionOptions } from '../http/session.ts';
import { isObject, toJson } from '../json.ts';
import { mistake, preview, refuseUnknownKeys, requireFunction } from '../mistakes.ts';
import { describeThrown } from '../thrown.ts';
import { type CsrfOptions, createCookies } from './cookies.ts';
import { formsIn, type Submission } from './form.ts';

/** The argument of `users.login`. */
export interface LoginContext extends ServiceContext {
  /** The number of the user, from 0. */
  readonly index: number;
  /** The percent-decoded value of one of this user's cookies, or `''`. */
  cookie(name: string): Promise<string>;
}

/** The `users` option of `defineService`. */
export interface Users {
  /** How many there are. They take turns: request or flow number n runs as user n modulo `count`. Default: 1. */
  readonly count?: number;
  /**
   * Logs in: after `setup`, and again after HTTP 401 or a redirect to the login page. Cookies are kept. For a token, return
   * `{ bearer: token }` or `{ headers }`. Actions get the other fields of the result as `user.data`.
   */
  login(context: LoginContext): Promise<unknown>;
  /** The cookie whose value each write repeats in a header. Default: `csrftoken` in `x-csrftoken`, `XSRF-TOKEN` in `x-xsrf-token`. */
  readonly csrf?: CsrfOptions;
}

export interface Login extends Credentials {
  readonly data: JsonObject;
  /** The path of the page with the login form. */
  readonly page: string | undefined;
}

/** @throws HarnessError if the option is invalid */
export function validateUsers(users: Users): void {
  refuseUnknownKeys('`users`', users, ['count', 'login', 'csrf']);
  const { count = 1, login, csrf } = users;
  requireFunction('`users`', 'login', login, "({ index, form }) => form('/login', { name: names[index], password })");
  if (!Number.isInteger(count) || count < 1)
    throw mistake(`\`users.count\` is ${preview(count)}.`, 'Give a whole number above 0.');
  if (csrf === undefined) return;
  refuseUnknownKeys('`users.csrf`', csrf, ['cookie', 'header']);
  if (typeof csrf.cookie !== 'string' || typeof csrf.header !== 'string')
    throw mistake(`\`users.csrf\` is ${preview(csrf)}.`, "Give two names: { cookie: 'csrf', header: 'x-csrf' }.");
}

/** Its requests are not those of the operation that needed it, so they do not make that one's outcome unknown. @throws LoginError */
export async function logIn(
  connection: Connection,
  node: NodeId,
  settings: Omit<SessionOptions, 'isRead'>,
  { login, csrf }: Users,
  index: number,
): Promise<Login> {
  const cookies = createCookies(csrf);
  const credentials = async () => ({ cookies, headers: {} });
  const visitor = { state: 'logging-in', credentials, expire() {}, isLoginPage: () => false } as const;
  const options = { ...settings, isRead: false, follows: 'all', visitor } as const;
  let result: unknown;
  let last: Submission | undefined;
  const completion = await overHttp(learningPasswords(connection), node, options, async (requests, session) => {
    const context = contextOf(connection, requests, session, (submission) => {
      if (submission.form.passwordNames.length > 0) last = submission;
    });
    result = toJson(await login({ ...context, index, cookie: async (name) => cookies.get(name) }));
    return { type: 'ok', output: null };
  }).catch((error: unknown): Completion => {
    if (error instanceof HarnessError) throw error;
    return { type: 'info', error: describeThrown(error) };
  });
  const failed = (reason: string, isUnreachable = false) => new LoginError(index, reason, isUnreachable);
  if (completion.type !== 'ok') {
    const reason = completion.error === 'precondition' ? preview(completion.output) : completion.error;
    throw failed(reason, hasErrorKind(completion, 'unreachable'));
  }
  if (last !== undefined && isShownAgain(last)) throw failed(`${last.paths[0]} showed its form again`);
  const { bearer, headers: others, ...data } = (isObject(result) ? result : {}) as JsonObject;
  const headers = mergeHeaders(bearer ? { authorization: `Bearer ${bearer}` } : {}, (others ?? {}) as HttpHeaders);
  if (cookies.isEmpty() && Object.keys(headers).length === 0)
    throw failed('it got no cookie, and returned neither `bearer` nor `headers`');
  return { cookies, headers, data, page: last?.paths[0] };
}

/** That is how a form refuses a password. Its status is usually 200. */
const isShownAgain = ({ form, paths, page }: Submission): boolean =>
  paths.includes(page.path.replace(/\?.*/, '')) &&
  formsIn(page.text()).some(({ passwordNames }) => passwordNames.join() === form.passwordNames.join());

/** In a login, even a field such as `pass` or `key` is a secret. */
function learningPasswords(connection: Connection): Connection {
  const record = connection.traceRequests?.();
  const learning: RequestRecorder | undefined =
    record &&
    ((request) => {
      for (const secret of secretsInText(request.body ?? '', 'variable')) connection.stack?.learnSecret(secret);
      return record(request);
    });
  return { ...connection, traceRequests: () => learning };
}
