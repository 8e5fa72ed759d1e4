/** Who sends an operation's requests: one of the run's users, or an anonymous one who has only cookies. */
import type { Connection } from '../../core/model/target.ts';
import type { Completion, JsonObject, NodeId } from '../../core/model/types.ts';
import { contextOf, perRun, type ServiceContext } from '../context.ts';
import type { Credentials, Visitor } from '../http/redirects.ts';
import { overHttp, type Session, type SessionOptions } from '../http/session.ts';
import { mistake, preview } from '../mistakes.ts';
import { createCookies } from './cookies.ts';
import { type Login, logIn, type Users } from './login.ts';

/** One of the `users`. */
export interface User {
  /** Its number, from 0. */
  readonly index: number;
  /** What its login returned, except `bearer` and `headers`. */
  readonly data: JsonObject;
}

/** The argument of `setup` and of an invariant's `read`. `setup` runs without a login, and a read as user 0. */
export interface UserContext extends ServiceContext {
  /** Who sends the requests. Without `users`, that is an anonymous user with the number 0. */
  readonly user: User;
  /** Requests as another of the `users`: `as(1).get('/orders')`. */
  as(index: number): UserContext;
  /**
   * Requests as a named visitor who has cookies of their own and no login from `users`. The steps of one flow share the visitor.
   *
   * @example session('guest').post('/sign-up', { name: key })
   */
  session(name: string): UserContext;
  /** The percent-decoded value of one of this user's cookies, or `''`. */
  cookie(name: string): Promise<string>;
}

export interface VisitOptions extends Omit<SessionOptions, 'visitor'> {
  readonly users?: Users | undefined;
}

/** Without `user` or without users, anonymous. Those with the same key share their cookies. */
interface Who {
  readonly node?: NodeId | undefined;
  readonly user?: number;
  readonly key?: string;
  readonly inSecondSession?: boolean;
}

interface Account {
  /** Set while a login is in progress or believed to be valid, so that concurrent operations share it. */
  pending?: Promise<Login> | undefined;
  valid?: Login | undefined;
  latest?: Login;
}

const stateOf = perRun(() => ({ accounts: [] as Account[], anonymous: new Map<string, Credentials>() }));

/** Returns a function that brings back the logins and cookies as they are now, because a rewind undoes later sessions. */
export function saveVisitors(connection: Connection): () => void {
  const state = stateOf(connection);
  const accounts = state.accounts.map((account) => ({ ...account }));
  const anonymous = [...state.anonymous];
  const credentials = [...state.anonymous.values(), ...accounts.flatMap(({ valid }) => valid ?? [])];
  const jars = credentials.map(({ cookies }) => cookies.save());
  return () => {
    state.accounts = accounts.map((account) => ({ ...account }));
    state.anonymous = new Map(anonymous);
    for (const restore of jars) restore();
  };
}

/** Performs one operation, as `overHttp` does. */
export function visit(
  connection: Connection,
  { rewrite, ...options }: VisitOptions,
  { node = connection.node, user, key, inSecondSession = false }: Who,
  perform: (context: UserContext, session: Session) => Promise<Completion>,
): Promise<Completion> {
  const { users } = options;
  const known = key ? stateOf(connection).anonymous : new Map<string, Credentials>();
  const anonymous = (name?: string): Visitor => anonymousOf(known, JSON.stringify([key, inSecondSession, name]), users);
  // A login is never rewritten.
  return overHttp(connection, node, { ...options, rewrite }, (_, session, requestsAs) => {
    const contextAs = (visitor: Visitor, index: number): UserContext => ({
      ...contextOf(connection, requestsAs(visitor), session),
      user: {
        index,
        data: visitor.state === 'anonymous' ? {} : (stateOf(connection).accounts[index]?.latest?.data ?? {}),
      },
      as: (other) => contextAs(memberOf(connection, node, options, other), other),
      session: (name) => contextAs(anonymous(name), 0),
      cookie: async (name) => (await visitor.credentials()).cookies.get(name),
    });
    const isAnonymous = user === undefined || users === undefined;
    const context = isAnonymous
      ? contextAs(anonymous(), 0)
      : contextAs(memberOf(connection, node, options, user, inSecondSession), user);
    return perform(context, session);
  });
}

export function memberOf(
  connection: Connection,
  node: NodeId,
  options: VisitOptions,
  index: number,
  inSecondSession = false,
): Visitor {
  const { users } = options;
  const count = users === undefined ? 0 : (users.count ?? 1);
  if (users === undefined || !Number.isInteger(index) || index < 0 || index >= count) {
    const hint = count === 0 ? 'Add `users` to `defineService`.' : `Use a number from 0 to ${count - 1}.`;
    throw mistake(`There is no user ${preview(index)}.`, hint);
  }
  const { accounts } = stateOf(connection);
  const place = inSecondSession ? count + index : index;
  const account = accounts[place] ?? {};
  accounts[place] = account;
  async function renew(given: Users): Promise<Login> {
    try {
      account.latest = await logIn(connection, node, options, given, index);
      account.valid = account.latest;
      return account.latest;
    } catch (error) {
      account.pending = undefined;
      throw error;
    }
  }
  return {
    state: 'logged-in',
    credentials() {
      account.pending ??= renew(users);
      return account.pending;
    },
    expire(credentials) {
      if (credentials === account.valid) account.valid = account.pending = undefined;
    },
    isLoginPage: (url) => looksLikeLogin(url) || (url.pathname !== '/' && url.pathname === account.latest?.page),
  };
}

function anonymousOf(known: Map<string, Credentials>, id: string, users: Users | undefined): Visitor {
  const credentials = known.get(id) ?? { headers: {}, cookies: createCookies(users?.csrf), isAnonymous: true };
  known.set(id, credentials);
  return { state: 'anonymous', credentials: async () => credentials, expire() {}, isLoginPage: looksLikeLogin };
}

const looksLikeLogin = ({ pathname }: URL): boolean =>
  /[/-](log[-_]?[io]n|sign[-_]?in|sso|auth(orize)?|sessions?\/new)(\.\w+|\/)?$/i.test(pathname);
