/**
 * Fan-out and fan-in (M4, P4): a coordinator cuts a query into tasks, spreads them over workers, has another worker do what one does not
 * finish, and puts the results together. At the deadline it answers with what there is, and says what is missing.
 */
import type { Environment, Node, NodeFactory } from '../../../harness/core/model/node.ts';
import { readSettings, type SettingsOf } from '../../../harness/core/model/settings.ts';
import type { Json, NodeId, VariantSettings } from '../../../harness/core/model/types.ts';
import { createDependency } from '../parts/dependency.ts';
import { field, numberField } from '../parts/fields.ts';
import { resultOf } from './tasks.ts';

/** The last four are the preventions. */
export const reference = {
  /** Into which a query is cut, and what each costs a worker. */
  tasks: 8,
  taskMs: 4,
  /** After which another worker is asked for a task, and after which the query is answered. */
  patienceMs: 120,
  deadlineMs: 500,
  /** A task that has not been done in time is given to another worker. */
  retries: true,
  keepsDeadline: true,
  /** However often a task was done, its result counts once. */
  countsOnce: true,
  /** An answer that is not whole says so. */
  tellsWhatIsMissing: true,
} as const satisfies VariantSettings;

type Settings = SettingsOf<typeof reference>;

export const fanOutNode: NodeFactory = (environment, variant) => {
  const settings = readSettings(reference, variant);
  if (environment.roles[environment.self] !== 'worker') return createCoordinator(environment, settings);
  return createDependency(environment, {
    ...{ prefix: 'fan_out_worker', serviceMs: settings.taskMs, workers: 1 },
    perform: (task, done) =>
      done({ task: field(task, 'task'), value: resultOf(numberField(task, 'query', 0), numberField(task, 'task', 0)) }),
  });
};

interface Query {
  readonly number: number;
  readonly left: Set<number>;
  total: number;
  heard: number;
  readonly reply: (body: Json) => void;
}

function createCoordinator({ nodes, roles, network, timers, random, metrics }: Environment, settings: Settings): Node {
  const workers = nodes.filter((node) => roles[node] === 'worker');
  const queries = new Map<number, Query>();
  let last = random.int(0, 2 ** 40);

  const finish = (id: number, { left, total, reply }: Query): void => {
    queries.delete(id);
    timers.cancel(`deadline ${id}`);
    timers.cancel(`again ${id}`);
    const missing = settings.tellsWhatIsMissing ? [...left] : [];
    metrics.add('fan_out_queries_total');
    if (missing.length > 0) metrics.add('fan_out_partial_total');
    reply({ total, complete: missing.length === 0, missing });
  };
  /** Each attempt begins one worker further on. */
  const spread = (id: number, query: Query, attempt: number): void => {
    const { patienceMs, deadlineMs, retries } = settings;
    for (const task of query.left) {
      const worker = workers[(task + attempt) % workers.length] as NodeId;
      network.send(worker, { type: 'call', id, leftMs: deadlineMs, query: query.number, task });
      metrics.add('fan_out_tasks_total');
    }
    if (retries) timers.set(`again ${id}`, patienceMs * 1e6, () => spread(id, query, attempt + 1));
  };

  return {
    start() {},
    onMessage(_, body) {
      const id = numberField(body, 'id', 0);
      const query = queries.get(id);
      const task = numberField(body, 'task', 0);
      if (query === undefined || field(body, 'outcome') !== 'ok') return;
      const isNew = query.left.delete(task);
      if (!isNew && settings.countsOnce) return;
      query.total += numberField(body, 'value', 0);
      query.heard++;
      if (query.heard === settings.tasks) finish(id, query);
    },
    onRequest(body, reply) {
      const id = ++last;
      const left = new Set(Array.from({ length: settings.tasks }, (_, task) => task));
      const query: Query = { number: numberField(field(body, 'input'), 'query', 0), left, total: 0, heard: 0, reply };
      queries.set(id, query);
      if (settings.keepsDeadline) timers.set(`deadline ${id}`, settings.deadlineMs * 1e6, () => finish(id, query));
      spread(id, query, 0);
    },
    inspect: () => ({ role: 'coordinator', open: queries.size }),
  };
}
