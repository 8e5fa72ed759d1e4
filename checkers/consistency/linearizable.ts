/**
 * The adapter of porcupine-ts: is there one order, key by key, that explains what every operation returned?
 *
 * The anomaly is called `stale-read` only where the operation that cannot follow is a read of a value
 * that the object had really held before; whatever else has no order is `nonlinearizable`. Whoever expects a conviction
 * should expect both, since a lost write and a stale read can look alike to the next reader.
 */

import { type Fault, type History, type Json, type Operation, unknownNode } from '../../harness/core/model/types.ts';
import type { Anomaly, Checker, Watch } from '../../harness/core/model/verdict.ts';
import { invalid, unknown, valid } from '../../harness/core/model/verdict.ts';
import { defined } from '../../harness/core/util/defined.ts';
import type { ModelAdapter, Refutation } from '../models/model-adapter.ts';
import { models } from '../models/models.ts';

export interface LinearizableOptions {
  /** One of `models`; where absent, the one that the history's header names. */
  readonly model?: string;
  /** What the object holds at first, where the model lets it be said; default: what the model says. */
  readonly initial?: Json;
  /** Actions that this model does not know, and that another checker judges. */
  readonly except?: readonly string[];
  /** Puts the evidence into the details: for what is valid one legal order of each key, for what is not a minimal core. */
  readonly certificate?: boolean;
  /** How many configurations to look at over all keys, before the answer is `unknown`. */
  readonly configurations?: number;
  /** Wall-clock limit as well; off by default, since with it a slow machine may get another answer. */
  readonly milliseconds?: number;
}

const name = 'linearizable';

export const linearizable = (options: LinearizableOptions = {}): Checker => ({
  name,
  check(history) {
    const modelName = options.model ?? history.header.model;
    if (modelName === undefined) return unknown(name, 'no model: neither the checker nor the history names one');
    const usual = Object.hasOwn(models, modelName) ? models[modelName] : undefined;
    if (usual === undefined) {
      return unknown(name, `no model \`${modelName}\`; there are ${Object.keys(models).join(', ')}`);
    }
    const model = options.initial === undefined ? usual : usual.startingWith?.(options.initial);
    if (model === undefined) return unknown(name, `the model ${modelName} has no initial value that could be another`);
    const { except = [] } = options;
    const stranger = history.operations.find(
      ({ action }) => !model.actions.includes(action) && !except.includes(action),
    );
    if (stranger !== undefined) {
      return unknown(
        name,
        `the model ${modelName} does not know the action \`${stranger.action}\` of operation ${stranger.index}`,
      );
    }
    if (history.operations.length === 0) return valid(name, 'no operations, so nothing to put in order');
    return judge(history, modelName, model, options);
  },
  watch(header) {
    const modelName = options.model ?? header.model;
    const model = modelName !== undefined && Object.hasOwn(models, modelName) ? models[modelName] : undefined;
    return model === undefined ? undefined : watchByKey(model);
  },
});

/** Keys never touch each other, so each has a watch of its own. */
function watchByKey(model: ModelAdapter): Watch {
  const watches = new Map<string | undefined, Watch>();
  const of = ({ key, action }: Operation): Watch | undefined => {
    if (!model.actions.includes(action)) return undefined;
    const known = watches.get(key) ?? model.watch();
    watches.set(key, known);
    return known;
  };
  const told = (event: 'called' | 'returned') => (operation: Operation) => {
    const message = of(operation)?.[event](operation);
    return message === undefined ? undefined : `${where(operation.key)}${message}`;
  };
  return { called: told('called'), returned: told('returned') };
}

const defaultConfigurations = 4_000_000;

function judge(history: History, modelName: string, model: ModelAdapter, options: LinearizableOptions) {
  const { except = [] } = options;
  const judged = history.operations.filter(({ action }) => !except.includes(action));
  const groups = byKey(judged);
  const anomalies: Anomaly[] = [];
  const undecided: string[] = [];
  const orders: Json[] = [];
  const cores: Json[] = [];
  let left = options.configurations ?? defaultConfigurations;
  const budgetOf = (configurations: number) => ({
    configurations,
    ...defined({ milliseconds: options.milliseconds }),
  });
  for (const [key, operations] of groups) {
    const result = left > 0 ? model.check(operations, budgetOf(left), options.certificate) : undefined;
    left -= result?.configurations ?? 0;
    if (result === undefined || result.verdict === 'unknown') {
      undecided.push(`${where(key)}${result?.reason ?? 'the budget was spent on other keys'}`);
    } else if (result.verdict === 'invalid') {
      anomalies.push(anomalyOf(history, modelName, key, result.refutation));
      cores.push({ ...defined({ key }), operations: result.refutation.core });
    } else {
      for (const { partition, order } of result.orders) {
        const within = partition ?? key;
        orders.push({ ...defined({ key: within }), operations: order });
      }
    }
  }
  const counted = `${judged.length} operations on ${groups.size} ${groups.size === 1 ? 'key' : 'keys'}`;
  const certificate = anomalies.length > 0 ? { cores } : { orders };
  const details = {
    model: modelName,
    keys: groups.size,
    undecided: undecided.length,
    ...(options.certificate === true ? { certificate } : {}),
  };
  if (anomalies.length > 0) {
    return invalid(
      name,
      anomalies,
      `${counted}: ${anomalies.length} not linearizable. ${anomalies[0]?.because}`,
      details,
    );
  }
  if (undecided.length > 0) return unknown(name, `${counted}: ${undecided.length} undecided. ${undecided[0]}`, details);
  return valid(name, `${counted}: linearizable as ${modelName}`, details);
}

/** Smallest first: a short history that is wrong is the easiest to read. Without a key all are one object. */
function byKey(operations: readonly Operation[]): ReadonlyMap<string | undefined, readonly Operation[]> {
  const groups = new Map<string | undefined, Operation[]>();
  for (const operation of operations) {
    const group = groups.get(operation.key);
    if (group) group.push(operation);
    else groups.set(operation.key, [operation]);
  }
  return new Map([...groups].sort(([, a], [, b]) => a.length - b.length));
}

const where = (key: string | undefined): string => (key === undefined ? '' : `${key}: `);

/** The checker knows processes; which node one asked is half of the script. */
const withNode = (message: string, operation: Operation | undefined): string =>
  operation === undefined || operation.node === unknownNode
    ? message
    : message.replace(' cannot be explained', ` at ${operation.node} cannot be explained`);

/** What happened, for whoever does not know the checker's words; undefined where it was no read. */
function wrongRead(
  history: History,
  { message, stale }: Pick<Refutation, 'message' | 'stale'>,
  operation: Operation | undefined,
): string | undefined {
  const current = / could be (.*)$/s.exec(message)?.[1];
  if (operation?.action !== 'read' || operation.completion.type !== 'ok' || current === undefined) return undefined;
  const { key, node, process, completion } = operation;
  const isKnown = node !== unknownNode;
  if (!stale && !isKnown) return undefined;
  const who = isKnown ? `${node} returned` : `client ${process} got`;
  const read = `${who} ${key === undefined ? '' : `${key} = `}${JSON.stringify(completion.output)}`;
  // Where many writes went on at once it may be any of a long list.
  const isLong = current.endsWith('among others') || current.split(' or ').length > 2;
  const context = faultAt(history, operation);
  if (!stale) return `${read}${context}, though it ${current.includes(' or ') ? 'could only be' : 'was'} ${current}.`;
  return `stale read: ${read} after ${isLong ? 'later values' : current} had replaced it${context}.`;
}

/** The last fault at that node which had begun by then. It may have nothing to do with it; mostly it has. */
function faultAt({ faults }: History, { node, calledAt, returnedAt = calledAt }: Operation): string {
  const begun = faults.filter(({ from, skipped }) => skipped === undefined && from <= returnedAt);
  const isUnderWay = ({ until }: Fault): boolean => until === undefined || until >= calledAt;
  const missed = begun.filter(isUnderWay).map((fault) => cutOffFrom(fault, node));
  const others = missed.findLast((nodes) => nodes !== undefined);
  if (others !== undefined) return `, while cut off from ${others}`;
  const last = begun
    .filter(({ nodes }) => nodes.includes(node))
    .reduce<Fault | undefined>((one, other) => (one === undefined || other.from > one.from ? other : one), undefined);
  if (last === undefined) return '';
  return `, ${isUnderWay(last) ? 'during' : 'after'} the fault \`${last.nemesis}\``;
}

/** Of a partition such as `{n1} | {n2 n3}`, whom a node could not reach. */
function cutOffFrom({ what }: Fault, node: string): string | undefined {
  const sides = /^\{([^{}]*)\} \| \{([^{}]*)\}/.exec(what)?.slice(1) ?? [];
  const own = sides.findIndex((side) => side.split(' ').includes(node));
  return own < 0 ? undefined : sides[1 - own]?.replaceAll(' ', ', ').replace(/, (?=[^,]*$)/, ' and ');
}

function anomalyOf(history: History, model: string, key: string | undefined, refutation: Refutation): Anomaly {
  const { stuck, stations, state, blocked, message, stale } = refutation;
  const operation = history.operations[stuck];
  const lastChange = stations.findLast(({ changed }) => changed);
  const at = operation?.returnedAt;
  return {
    name: stale ? 'stale-read' : 'nonlinearizable',
    because: wrongRead(history, refutation, operation) ?? `${where(key)}${withNode(message, operation)}.`,
    operations: [stuck, ...(lastChange && lastChange.operation !== stuck ? [lastChange.operation] : [])],
    ...defined({ at }),
    counterexample: {
      ...defined({ key }),
      model,
      stations: stations.map(({ operation: index, state: after }) => ({ operation: index, state: after })),
      state,
      blocked,
    },
  };
}
