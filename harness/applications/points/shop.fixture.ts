/** A model of a shop in virtual time, whose calls can be watched and trapped. Its bugs are the oracle for crash tests. */
import { type CallCounter, createCallCounter, type Side } from '../../core/calls/match.ts';
import type { CallPoint, Calls, CallTrap, Cluster } from '../../core/faults/cluster.ts';
import { milliseconds, seconds } from '../../core/model/define.ts';
import type { Call, Completion, Invocation } from '../../core/model/types.ts';

export type Bug =
  /** The job is queued after the commit. */
  | 'outbox'
  /** The same, but a restart of the API queues lost jobs again. Only a lost reply loses one for good. */
  | 'outbox-with-recovery'
  | 'check-then-insert'
  /** The carrier does not recognize a repeat, and a job is delivered again only after 15 s. */
  | 'late-duplicate'
  | 'not-idempotent'
  /** Not a bug: the API stops making one of its calls after the first 20 orders. */
  | 'rare-call'
  /** Not bugs: the API builds an index each second, in a transaction of its own, for a minute or until after the samples. */
  | 'migrations'
  | 'long-migrations';

type Sprung = Awaited<CallTrap['sprung']>;
type Trap = { point: CallPoint; counter: CallCounter; isSprung: boolean; spring(hit: Sprung): void };
class Broken extends Error {}

export function createNetwork({ now, sleep }: Cluster, restart: (node: string) => void) {
  const listeners: ((call: Call) => void)[] = [];
  const open = new Set<Call>();
  const lives = new Map<string, number>();
  let trap: Trap | undefined;
  let ids = 0;

  async function intercept(call: Call, side: Side, connection: object): Promise<void> {
    const armed = trap;
    if (armed === undefined || armed.isSprung || armed.point.from !== call.from || armed.point.to !== call.to) return;
    if (!armed.counter.see(side, call, connection)) return;
    const { fault } = armed.point;
    armed.isSprung = true;
    const isKill = fault.startsWith('kill');
    if (isKill) lives.set(call.from, -1);
    const healed = new Promise<void>((resolve) => {
      const evidence = { took: true, how: `${call.request} → ${call.reply}` };
      const heal = async () => {
        await sleep(isKill ? milliseconds(500) : 0);
        if (isKill) lives.set(call.from, ids++);
        if (isKill) restart(call.from);
        resolve();
        return evidence;
      };
      armed.spring({ call, evidence, heal });
    });
    if (fault !== 'hold') throw new Broken();
    await healed;
  }

  /** Opens a connection to each callee. `effect` returns the reply, which is empty if it found nothing. */
  const connect = (from: string) => {
    const life = lives.get(from);
    const connections = new Map<string, { id: number }>();
    return async (to: string, label: string, argument = '', effect = (): string | Promise<string> => 'ok') => {
      if (life === -1 || lives.get(from) !== life) throw new Broken();
      const connection = connections.get(to) ?? { id: ids++ };
      connections.set(to, connection);
      const protocol = to === 'db' ? 'postgres' : 'http';
      const sent: Call = {
        id: ids++,
        from,
        to,
        connection: connection.id,
        protocol,
        label,
        request: `${label} ${argument}`,
        sentAt: now(),
      };
      let call = sent;
      open.add(sent);
      try {
        await intercept(call, 'request', connection);
        await sleep(milliseconds(1));
        const reply = await effect();
        call = { ...call, reply, answeredAt: now(), ...(reply === '' && { isEmpty: true }) };
        await intercept(call, 'reply', connection);
        return reply;
      } finally {
        open.delete(sent);
        for (const listener of listeners) listener(call);
      }
    };
  };
  const calls: Calls = {
    watch(listener) {
      listeners.push(listener);
      return () => {};
    },
    flush: async () => [...open],
    async trap(point) {
      const armed: Trap = { point, counter: createCallCounter(point), isSprung: false, spring() {} };
      trap = armed;
      const sprung = new Promise<Sprung>((resolve) => {
        armed.spring = resolve;
      });
      const disarm = async () => {
        trap = undefined;
        return { matches: armed.counter.matches(), isSprung: armed.isSprung };
      };
      return { sprung, disarm };
    },
  };
  return { calls, connect };
}

export function createShop(cluster: Cluster, bug?: Bug) {
  const { now, sleep } = cluster;
  const [charged, shipped]: [string[], string[]] = [[], []];
  /** The keys of the jobs, each with the time from which it may be taken. */
  const jobs = new Map<string, number>();
  const locks = new Set<string>();
  const isOutbox = bug?.startsWith('outbox') !== true;
  const enqueue = (key: string): string => jobs.set(key, 0) && 'ok';
  const { calls, connect } = createNetwork(cluster, (node) => {
    if (node === 'api' && bug === 'outbox-with-recovery') charged.filter((key) => !shipped.includes(key)).map(enqueue);
  });

  async function order(key: string): Promise<void> {
    const call = connect('api');
    let hasLock = false;
    try {
      if (bug === 'rare-call' && charged.length < 20) await call('cache', 'GET /warm');
      await call('db', 'BEGIN');
      const found = await call('db', 'SELECT orders', key, async () => {
        while (locks.has(key) && bug !== 'check-then-insert') await sleep(milliseconds(1));
        locks.add(key);
        hasLock = true;
        return charged.includes(key) && bug !== 'not-idempotent' ? key : '';
      });
      if (found !== '') return;
      await call('db', 'INSERT orders', key);
      await call('db', 'COMMIT', '', () => (charged.push(key) && isOutbox ? enqueue(key) : 'ok'));
    } finally {
      if (hasLock) locks.delete(key);
    }
    if (!isOutbox) await call('queue', 'POST /jobs', '', () => enqueue(key));
  }

  /** Polls inside a transaction, so most of its commits belong to no order. */
  async function work(): Promise<void> {
    const call = connect('worker');
    await call('db', 'BEGIN');
    const key = await call('db', 'SELECT jobs', '', () => {
      const [due] = [...jobs].find(([, from]) => from <= now()) ?? [];
      if (due !== undefined) jobs.set(due, now() + seconds(bug === 'late-duplicate' ? 15 : 3));
      return due ?? '';
    });
    const ship = (): string => String((bug === 'late-duplicate' || !shipped.includes(key)) && shipped.push(key));
    if (key !== '') await call('carrier', 'POST /parcels', key, ship);
    if (key !== '') await call('db', 'DELETE jobs');
    await call('db', 'COMMIT', '', () => (jobs.delete(key) ? 'job done' : 'nothing done'));
  }
  void (async () => {
    for (;;) await Promise.all([work().catch(() => {}), sleep(milliseconds(500))]);
  })();

  async function migrate(): Promise<void> {
    for (let count = 0; count < (bug === 'migrations' ? 60 : 140); count++) {
      const call = connect('api');
      const name = String(count).replace(/\d/g, (digit) => 'abcdefghij'.charAt(Number(digit)));
      await call('db', 'BEGIN');
      for (const verb of ['DROP', 'CREATE']) await call('db', verb, `INDEX ${name}`);
      await call('db', 'DELETE migrations', `WHERE name = '${name}'`);
      await call('db', 'COMMIT');
      await sleep(seconds(1));
    }
  }
  if (bug?.endsWith('migrations')) migrate().catch(() => {});

  async function perform({ action, key = '' }: Invocation): Promise<Completion> {
    try {
      await (action === 'order' ? order(key) : connect('api')('db', 'SELECT orders'));
      return { type: 'ok', output: action === 'order' ? null : [...(action === 'charged' ? charged : shipped)] };
    } catch {
      return { type: action === 'order' ? 'info' : 'fail', error: 'connection reset' };
    }
  }
  return { calls, perform };
}
