/** A model of an application, its database and its suite in virtual time. Each table has one number. */
import type { Cluster } from '#harness/core/faults/cluster';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { Nanos } from '#harness/core/model/types';
import type { Observer } from '../../changes/observer.ts';
import type { Change } from '../../changes/source.ts';
import type { Exchange } from '../../record/capture/exchange.ts';
import type { Suite } from '../../record/command/suite.ts';
import { createNetwork } from '../shop.fixture.ts';

export interface Design {
  /** The suite logs in, and then sends `POST /<name>` and `GET /state` for each of these. */
  readonly posts: readonly string[];
  /** What `POST /stock` sets. Default: 5. */
  readonly stock?: number;
  readonly suiteFails?: boolean;
  /** The suite ends with this write, in a way that is not recorded. */
  readonly unrecorded?: string;
  readonly tokenLasts?: Nanos;
  /** The suite signs its token itself. */
  readonly hasOwnToken?: boolean;
  readonly restartEndsSessions?: boolean;
  /** A limiter in memory refuses all requests beyond this many. */
  readonly maxRequests?: number;
  /** The application hangs after this many requests. */
  readonly leaksAfter?: number;
  /** How long the first two requests after a restart take. */
  readonly coldLatency?: Nanos;
  /** Is asked before each replay: whether it gets HTTP 503. */
  fails?(): boolean;
}

type Request = Pick<Exchange, 'method' | 'path' | 'headers' | 'body'>;
type Tables = Record<'balance' | 'savings' | 'stock' | 'visits', number>;

interface State {
  tables: Tables;
  file: number;
  inMemory: number;
}

type Query = (label: string, effect?: () => unknown) => Promise<string>;

/** Each resolves to a status if it does not succeed. */
function routesOf(state: State, query: Query): Record<string, (body: { n: number }) => Promise<unknown>> {
  const read = async (table: keyof Tables): Promise<number> =>
    Number(await query(`SELECT ${table}`, () => state.tables[table]));
  const set = (table: keyof Tables, value: () => number): Promise<string> =>
    query(`UPDATE ${table}`, () => Object.assign(state.tables, { [table]: value() }));
  const add = (table: keyof Tables, n: number): Promise<string> => set(table, () => state.tables[table] + n);
  async function deposit(): Promise<void> {
    const balance = await read('balance');
    await set('balance', () => balance + 10);
  }
  return {
    visit: () => add('visits', 1),
    stock: ({ n }) => set('stock', () => n),
    search: () => query('SELECT visits'),
    broken: async () => 500,
    forbidden: async () => 403,
    reset: () => query('TRUNCATE visits'),
    // These have a bug.
    deposit,
    import: () => query('DROP staged').then(deposit),
    transfer: () => add('balance', -3).then(() => add('savings', 3)),
    buy: async () => ((await read('stock')) > 0 ? add('stock', -1) : 409),
    claim: async () => (await read('visits')) < 5 && add('visits', 1),
    async upload() {
      const size = state.file;
      await add('visits', 1);
      state.file = size + 1;
    },
    async like() {
      await read('visits');
      state.inMemory++;
    },
    async guess() {
      await add('visits', 1);
      return 403;
    },
  };
}

export function createBank(cluster: Cluster, design: Design) {
  const { tokenLasts = Number.POSITIVE_INFINITY, maxRequests = Number.POSITIVE_INFINITY } = design;
  const latency = milliseconds(100);
  const { coldLatency = latency } = design;
  const tables = { balance: 50, savings: 0, stock: 0, visits: 0 };
  const state: State = { tables, file: 0, inMemory: 0 };
  const expiries = new Map<string, Nanos>();
  const counts = { requests: 0, logins: 0, restarts: 0 };
  function forget(): void {
    counts.requests = 0;
    if (design.restartEndsSessions) expiries.clear();
  }
  function newToken(): string {
    const token = `k7TzQv4pLm9Xw2Rb8Nc${1000 + counts.logins++}`;
    expiries.set(token, cluster.now() + tokenLasts);
    return token;
  }
  const { calls, connect } = createNetwork(cluster, forget);

  async function resultOf({ path, headers, body }: Request): Promise<unknown> {
    const isCold = counts.restarts > 0 && counts.requests < 2;
    await cluster.sleep(isCold ? coldLatency : latency);
    if (counts.requests++ >= maxRequests) return 429;
    if (path === '/login') return { token: newToken() };
    if ((expiries.get(headers.authorization?.replace('Bearer ', '') ?? '') ?? 0) < cluster.now()) return 401;
    const call = connect('api');
    const query: Query = (label, effect) => call('db', label, '', () => String(effect?.()));
    if (path === '/state') return query(`SELECT ${Object.keys(tables).join(' ')}`).then(() => state);
    const result = await routesOf(state, query)[path.slice(1)]?.(JSON.parse(body));
    return typeof result === 'number' ? result : {};
  }
  async function answer(request: Request): Promise<Exchange> {
    const result = await resultOf(request).catch(() => 500);
    const status = typeof result === 'number' ? result : 200;
    return { ...request, status, responseHeaders: {}, response: JSON.stringify(result) };
  }

  const record: Suite['record'] = async (_, watch) => {
    async function send(request: Request): Promise<Exchange> {
      const onAnswer = await watch({ ...request, status: 0, responseHeaders: {}, response: '' });
      const exchange = await answer(request);
      await onAnswer(exchange);
      return exchange;
    }
    const login = { method: 'POST', path: '/login', headers: {}, body: '{"password":"Example-pw-1"}' };
    const token = design.hasOwnToken ? newToken() : JSON.parse((await send(login)).response).token;
    const headers = { authorization: `Bearer ${token}` };
    for (const name of design.posts) {
      await send({ method: 'POST', path: `/${name}`, headers, body: JSON.stringify({ n: design.stock ?? 5 }) });
      await send({ method: 'GET', path: '/state', headers, body: '' });
    }
    if (design.unrecorded) await answer({ method: 'POST', path: `/${design.unrecorded}`, headers, body: '{}' });
    const hasFailed = design.suiteFails === true;
    return { hasFailed, usedHttps: false, failure: hasFailed ? 'The suite ended with exit code 1.' : undefined };
  };

  return {
    calls,
    counts,
    record,
    observer: observerOf(state),
    async replay(request: Request): Promise<Exchange> {
      if (counts.requests >= (design.leaksAfter ?? Number.POSITIVE_INFINITY)) {
        await cluster.sleep(seconds(30));
        throw Object.assign(new Error('timeout'), { code: 'ABORT_ERR' });
      }
      return design.fails?.() ? { ...request, status: 503, responseHeaders: {}, response: '' } : answer(request);
    },
    async restart(sleep: (duration: Nanos) => Promise<void>): Promise<void> {
      counts.restarts++;
      forget();
      await sleep(seconds(10));
    },
  };
}

function observerOf(state: State): Observer {
  let drained = { ...state.tables };
  let markedFile = state.file;
  async function drain(): ReturnType<Observer['drain']> {
    const stores = Object.entries(drained).flatMap(([table, old]): Change[] => {
      const n = state.tables[table as keyof Tables];
      const versions = [old, n].map((value, index) => ({ table, row: { id: 1, n: value }, isNew: index === 1 }));
      return n === old ? [] : versions;
    });
    drained = { ...state.tables };
    return { stores, providers: [] };
  }
  return {
    drain,
    async mark() {
      const { tables, file } = structuredClone(state);
      markedFile = file;
      return { restores: [async () => void Object.assign(state, { tables: { ...tables }, file })] };
    },
    async rewind({ restores }, options) {
      await restores[0]?.(options);
      markedFile = state.file;
      await drain();
    },
    hasChangedFiles: async () => state.file !== markedFile,
    sequences: new Set(),
    observed: new Set(['db']),
    account: [],
    gaps: () => [],
    hasLastingGap: () => false,
    failed: new Set(),
    unrewound: () => [],
    safe: (value) => JSON.parse(String(value)),
    mayOnlyRead: () => false,
    isBlocked: async () => false,
    close() {},
  };
}
