/**
 * Checks linearizability with porcupine-ts: for each key, one order of the operations must explain all results.
 *
 * The anomaly is `stale-read` if the blocked operation is a read of a value that the object held earlier, and `nonlinearizable`
 * otherwise. A pattern should expect both names, because a lost write can look like a stale read.
 */

import { precedes } from '../../harness/core/history/precedes.ts';
import { truncate } from '../../harness/core/measure/format.ts';
import { type History, type Json, type Operation, unknownNode } from '../../harness/core/model/types.ts';
import type { Anomaly, Checker, Watch } from '../../harness/core/model/verdict.ts';
import { invalid, unknown, valid } from '../../harness/core/model/verdict.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { createEffort, indicesOf } from '../lib/proof.ts';
import { append } from '../models/collections.ts';
import type { ModelAdapter, Refutation } from '../models/model-adapter.ts';
import { models } from '../models/models.ts';
import { citedBy, type Violation } from './linearizable-proof.ts';

export interface LinearizableOptions {
  /** The name of the model, such as `cas-register`. Default: the model in the history's header. */
  readonly model?: string;
  /** The initial value of the object, for models that have one. Default: the model's, which is null for a register. */
  readonly initial?: Json;
  /** Actions to ignore because another checker covers them. Default: none. */
  readonly except?: readonly string[];
  /** Add the evidence to the verdict's details: a legal order per key if valid, a minimal core if invalid. Default: false. */
  readonly certificate?: boolean;
  /** The number of search configurations, over all keys, after which the verdict is unknown. Default: 4,000,000. */
  readonly configurations?: number;
  /** A wall-clock limit per key, in milliseconds. It makes the verdict depend on the machine's speed. Default: no limit. */
  readonly milliseconds?: number;
}

const name = 'linearizable';

export const linearizable = (options: LinearizableOptions = {}): Checker => ({
  name,
  check(history) {
    const modelName = options.model ?? history.header.model;
    if (modelName === undefined)
      return unknown(name, 'no model: set the `model` option or use a workload that has one');
    const base = Object.hasOwn(models, modelName) ? models[modelName] : undefined;
    if (base === undefined) {
      return unknown(name, `no model \`${modelName}\`; the models are ${Object.keys(models).join(', ')}`);
    }
    const model = options.initial === undefined ? base : base.startingWith?.(options.initial);
    if (model === undefined) return unknown(name, `the model ${modelName} has no configurable initial value`);
    const { except = [] } = options;
    const other = history.operations.find(({ action }) => !model.actions.includes(action) && !except.includes(action));
    if (other !== undefined) {
      return unknown(name, `the model ${modelName} has no action \`${other.action}\` (operation ${other.index})`);
    }
    if (history.operations.length === 0) return valid(name, 'no operations to check');
    return checkKeys(history, modelName, model, options);
  },
  watch(header) {
    const modelName = options.model ?? header.model;
    const model = modelName !== undefined && Object.hasOwn(models, modelName) ? models[modelName] : undefined;
    return model === undefined ? undefined : watchByKey(model);
  },
});

/** Keys are independent, so each has its own watch. */
function watchByKey(model: ModelAdapter): Watch {
  const watches = new Map<string | undefined, Watch>();
  const watchFor = ({ key, action }: Operation): Watch | undefined => {
    if (!model.actions.includes(action)) return undefined;
    const watch = watches.get(key) ?? model.watch();
    watches.set(key, watch);
    return watch;
  };
  const forward = (event: 'called' | 'returned') => (operation: Operation) => {
    const message = watchFor(operation)?.[event](operation);
    return message === undefined ? undefined : `${keyPrefix(operation.key)}${message}`;
  };
  return { called: forward('called'), returned: forward('returned') };
}

const defaultConfigurations = 4_000_000;

function checkKeys(history: History, modelName: string, model: ModelAdapter, options: LinearizableOptions) {
  const { except = [] } = options;
  const { operations: all } = history;
  const included = except.length === 0 ? all : all.filter(({ action }) => !except.includes(action));
  const groups = byKey(included);
  const violations: Violation[] = [];
  const undecided: string[] = [];
  const orders: Json[] = [];
  let remaining = options.configurations ?? defaultConfigurations;
  const budgetOf = (configurations: number) => ({
    configurations,
    ...defined({ milliseconds: options.milliseconds }),
  });
  for (const [key, operations] of groups) {
    const result = remaining > 0 ? model.check(operations, budgetOf(remaining), options.certificate) : undefined;
    remaining -= result?.configurations ?? 0;
    if (result === undefined || result.verdict === 'unknown') {
      undecided.push(`${keyPrefix(key)}${result?.reason ?? 'the budget was spent on other keys'}`);
    } else if (result.verdict === 'invalid') {
      const { refutation } = result;
      const stuck = operations.find(({ index }) => index === refutation.stuck) as Operation;
      violations.push({ key, operations, refutation, stuck });
    } else if (options.certificate === true) {
      for (const { partition, order } of result.orders()) {
        const within = partition ?? key;
        orders.push({ ...defined({ key: within }), operations: order });
      }
    }
  }
  // Earliest first, because later anomalies may only be its consequences.
  violations.sort((a, b) => (a.stuck.returnedAt ?? history.endedAt) - (b.stuck.returnedAt ?? history.endedAt));
  const effort = createEffort();
  const anomalies = violations.map((violation) => {
    const missed = missedWrites(violation);
    return anomalyOf(modelName, violation, missed, citedBy(violation, missed, model, effort));
  });
  const cores = violations.map(({ key, refutation }) => ({ ...defined({ key }), operations: refutation.core }));
  const counted = `${included.length} operations on ${groups.size} ${groups.size === 1 ? 'key' : 'keys'}`;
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

/** Smallest group first, so that one hard key cannot use up the budget of all others. Operations without a key form one group. */
function byKey(operations: readonly Operation[]): ReadonlyMap<string | undefined, readonly Operation[]> {
  const key = operations[0]?.key;
  if (operations.length > 0 && operations.every((operation) => operation.key === key))
    return new Map([[key, operations]]);
  const groups = new Map<string | undefined, Operation[]>();
  for (const operation of operations) append(groups, operation.key, operation);
  return new Map([...groups].sort(([, a], [, b]) => a.length - b.length));
}

const keyPrefix = (key: string | undefined): string => (key === undefined ? '' : `${key}: `);

/** porcupine-ts knows only processes, so the node is added to its message. */
const withNode = (message: string, operation: Operation): string =>
  operation.node === unknownNode ? message : `${message} (sent to ${operation.node})`;

/** A set may have a million elements. */
const maxValueLength = 200;

/** Describes a wrong read in plain terms. Returns undefined for other operations. */
function wrongRead({ possibleStates, stale }: Refutation, operation: Operation): string | undefined {
  if (operation.action !== 'read' || operation.completion.type !== 'ok') return undefined;
  const { key, node, process, completion } = operation;
  const isKnown = node !== unknownNode;
  if (!stale && !isKnown) return undefined;
  const reader = isKnown ? `${node} returned` : `client ${process} got`;
  const value = truncate(JSON.stringify(completion.output), maxValueLength);
  const states = possibleStates.map((state) => truncate(state, maxValueLength));
  // With many concurrent writes, the list of possible values is too long to print.
  const current = states.length > 6 ? `${states.slice(0, 4).join(' or ')}, among others` : states.join(' or ');
  if (!stale) {
    const read = `${reader} ${key === undefined ? '' : `${key} = `}${value}`;
    return `Not linearizable: ${read}, though it ${states.length > 1 ? 'could only be' : 'was'} ${current}.`;
  }
  const since = states.length > 2 ? 'been overwritten' : `become ${current}`;
  return `Stale read: ${reader} ${value}${key === undefined ? '' : ` for ${key}`}, although it had already ${since}.`;
}

/** Two truncated values may look the same, so this says how a long result differs from the state. */
function differenceText(read: Operation, missing: readonly Json[] | undefined, state: string): string {
  if (read.action !== 'read' || read.completion.type !== 'ok') return '';
  const value = JSON.stringify(read.completion.output);
  if (missing === undefined || Math.max(value.length, state.length) <= maxValueLength) return '';
  return ` The result lacks ${truncate(JSON.stringify(missing[0]), maxValueLength)}${missing.length > 1 ? ' and others' : ''}.`;
}

/** For a read of a collection, the acknowledged writes whose elements it lacks. */
function missedWrites({ operations, stuck: read }: Violation): readonly Operation[] {
  if (read.action !== 'read' || read.completion.type !== 'ok' || !Array.isArray(read.completion.output)) return [];
  const seen = new Set(read.completion.output.map((value: Json) => JSON.stringify(value)));
  return operations.filter(
    (write) =>
      (write.action === 'add' || write.action === 'append') &&
      write.completion.type === 'ok' &&
      precedes(write, read) &&
      !seen.has(JSON.stringify(write.input)),
  );
}

/** If no write of the newer value was acknowledged in time, only an earlier read shows that it had taken effect. */
function witnessText({ stuck, refutation }: Violation, [, witness]: readonly Operation[]): string {
  if (!refutation.stale || witness?.action !== 'read' || witness.completion.type !== 'ok') return '';
  const value = JSON.stringify(witness.completion.output);
  if (!precedes(witness, stuck) || value.length > maxValueLength) return '';
  return ` An earlier read${witness.node === unknownNode ? '' : ` at ${witness.node}`} had already returned ${value}.`;
}

function anomalyOf(
  model: string,
  violation: Violation,
  missed: readonly Operation[],
  proof: readonly Operation[],
): Anomaly {
  const { key, stuck, refutation } = violation;
  const { stations, state, blocked, message, stale } = refutation;
  const values = missed.length === 0 ? undefined : missed.slice(0, 10).map(({ input }) => input);
  const finding = wrongRead(refutation, stuck) ?? `${keyPrefix(key)}${withNode(message, stuck)}.`;
  return {
    name: stale ? 'stale-read' : 'nonlinearizable',
    because: `${finding}${differenceText(stuck, values, state)}${witnessText(violation, proof)}`,
    operations: indicesOf(proof),
    ...defined({ at: stuck.returnedAt, values }),
    counterexample: {
      ...defined({ key }),
      model,
      stations: stations.map(({ operation: index, state: after }) => ({ operation: index, state: after })),
      state,
      blocked,
    },
  };
}
