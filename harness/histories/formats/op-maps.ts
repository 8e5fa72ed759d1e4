/**
 * Jepsen's operation maps, whether they came from EDN, from elle-cli's JSON or from a log: `{:process 0, :type :invoke,
 * :f :read, :value nil}`. They become the calls and returns of a history.
 *
 * A nemesis is passed over (its operations are all `:info`), yet a client whose process is no number is an
 * error, since to leave out its writes could convict an innocent.
 */

import type { Json, Operation } from '../../core/model/types.ts';
import { defined } from '../../core/util/defined.ts';
import { HarnessError } from '../../core/util/errors.ts';
import { withoutDrains } from './drains.ts';
import { isTuple } from './edn-reader.ts';
import { hasText, settleNumbers } from './numbers-as-text.ts';
import { type LogEvent, malformed, type ParsedHistory, pairEvents } from './pairing.ts';
import { pairWithoutCalls, pairWithoutProcesses } from './partial-logs.ts';
import { plainAction, plainWord, wholeNumber } from './spelling.ts';

export interface OpMap {
  /** The line on which it begins, from 1. */
  readonly line: number;
  readonly value: Json;
}

export interface Reading {
  /** Every client's `:value` is `[key value]`, although nothing in the file says so (`jepsen.independent`). */
  readonly independent?: boolean;
}

type OperationMap = { readonly [key: string]: Json };

const types = ['invoke', 'ok', 'fail', 'info'] as const;

/** Throws a HarnessError that names file, line and what was expected there. */
export function fromOpMaps(
  given: readonly OpMap[],
  file: string,
  { independent = false }: Reading = {},
): ParsedHistory {
  if (given.length === 0) throw malformed(file, 1, 'at least one operation `{:process 0, :type :invoke, :f :read, …}`');
  refuseResults(given, file);
  const maps = withNumberedClients(given.some(isOddlyNamed) ? given.map(withPlainKeys) : given);
  // Elle's and elle-cli's examples leave the process out. Where one client has it, all must.
  const withoutProcesses = maps.every(({ value }) => isMap(value) && typeof processIn(value) !== 'number');
  const first = eventsOf(maps, file, independent, withoutProcesses);
  const { events, isAllTransactions } = first.hasNumberAsText
    ? eventsOf(settleNumbers(maps, file), file, independent, withoutProcesses)
    : first;
  const operations = pair(events, file, withoutProcesses);
  return isAllTransactions ? { operations } : withoutDrains(operations.map(asTransaction));
}

/** What was called and what returned, and in the same pass what decides whether another is needed. */
interface Events {
  readonly events: readonly LogEvent[];
  readonly hasNumberAsText: boolean;
  readonly isAllTransactions: boolean;
}

function eventsOf(maps: readonly OpMap[], file: string, independent: boolean, withoutProcesses: boolean): Events {
  const nameKey = keyNames();
  const events: LogEvent[] = [];
  let isAllTransactions = true;
  let hasNumberAsText = false;
  for (const { line, value: map } of maps) {
    if (!isMap(map)) throw malformed(file, line, 'a map', JSON.stringify(map));
    const { f: action, error } = map;
    const type = knownType(map);
    const process = processIn(map) ?? (withoutProcesses ? 0 : undefined);
    if (process === undefined) throw malformed(file, line, 'a :process in the operation', JSON.stringify(map));
    if (typeof process !== 'number') {
      if (type === 'info' || process === 'nemesis') continue;
      throw malformed(file, line, 'a whole number as the :process of a client', JSON.stringify(map));
    }
    if (!Number.isSafeInteger(process)) throw malformed(file, line, 'a whole number as :process', String(process));
    if (type === undefined) throw malformed(file, line, 'a :type of :invoke, :ok, :fail or :info', JSON.stringify(map));
    let value = map.value ?? null;
    let key: string | undefined;
    if (map.key !== undefined) key = nameKey(map.key);
    else if (independent || map.independent === true || isTuple(value)) {
      if (!Array.isArray(value) || value.length !== 2) {
        throw malformed(file, line, '`[key value]` as the :value', JSON.stringify(map));
      }
      key = nameKey(value[0] as Json);
      value = value[1] as Json;
    }
    const verb = action ?? (isTransaction(value) ? 'txn' : undefined); // Elle's histories may leave it out
    if (typeof verb !== 'string' || verb === '') {
      throw malformed(file, line, 'an :f that names the action, such as :read', JSON.stringify(map));
    }
    if (
      type === 'invoke' &&
      key === undefined &&
      verb === 'cas' &&
      !(typeof value === 'object' && value !== null && Object.keys(value).length > 1)
    ) {
      throw malformed(file, line, '`[from to]` as the :value of a cas', JSON.stringify(map));
    }
    isAllTransactions &&= verb === 'txn';
    hasNumberAsText ||= hasText(value);
    const lost = type === 'fail' || type === 'info';
    const why = error ?? (lost && typeof value === 'string' ? value : undefined);
    events.push({
      line,
      process,
      type,
      action: plainAction(verb),
      ...defined({ key, node: typeof map.node === 'string' ? map.node : undefined }),
      ...(map['final?'] === true ? { isFinal: true } : {}),
      value: withPlainSteps(value),
      ...(why === undefined ? {} : { error: typeof why === 'string' ? why : JSON.stringify(why) }),
    });
  }
  return { events, hasNumberAsText, isAllTransactions };
}

function pair(events: readonly LogEvent[], file: string, withoutProcesses: boolean): Operation[] {
  if (events.every(({ type }) => type !== 'invoke')) return pairWithoutCalls(events, withoutProcesses);
  return withoutProcesses ? pairWithoutProcesses(events, file) : pairEvents(events, file).operations;
}

const isMap = (value: Json): value is OperationMap =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const isOddlyNamed = ({ value }: OpMap): boolean => isMap(value) && value.type === undefined;

/** `{"Type": …}` as `{"type": …}`. */
function withPlainKeys(one: OpMap): OpMap {
  const { line, value } = one;
  if (!isMap(value) || !isOddlyNamed(one)) return one;
  return { line, value: Object.fromEntries(Object.entries(value).map(([name, its]) => [plainWord(name), its])) };
}

/** Some name their clients, mostly after the node that each talks to. Where any has a number, a name is a mistake. */
function withNumberedClients(maps: readonly OpMap[]): readonly OpMap[] {
  const clients = new Map<string, number>();
  for (const { value } of maps) {
    if (!isMap(value)) continue;
    const process = processIn(value);
    if (typeof process === 'number') return maps;
    if (process === undefined || process === 'nemesis' || process === 'unnamed' || clients.has(process)) continue;
    if (knownType(value) !== 'info') clients.set(process, clients.size);
  }
  if (clients.size === 0) return maps;
  return maps.map((one) => {
    const process = isMap(one.value) ? processIn(one.value) : undefined;
    const number = typeof process === 'string' ? clients.get(process) : undefined;
    return number === undefined ? one : { ...one, value: { ...(one.value as OperationMap), process: number } };
  });
}

const knownType = ({ type }: OperationMap): (typeof types)[number] | undefined =>
  types.find((one) => one === type) ??
  (typeof type === 'string' ? types.find((one) => one === plainWord(type)) : undefined);

/** A client's number, the name of whoever is no client, or nothing. */
function processIn({ process }: OperationMap): number | string | undefined {
  if (typeof process === 'string') return wholeNumber(process) ?? plainWord(process);
  return process === undefined || process === null ? undefined : typeof process === 'number' ? process : 'unnamed';
}

/** Jepsen's `results.edn`: what an analysis found, in one map. */
function refuseResults(maps: readonly OpMap[], file: string): void {
  const [only] = maps;
  if (maps.length !== 1 || only === undefined || !isMap(only.value) || only.value['valid?'] === undefined) return;
  throw new HarnessError({
    code: 'bad-input',
    message: `${file}:${only.line}: this is what an analysis found (\`:valid?\`), without the operations.`,
    hint: 'Give the `history.edn` that Jepsen wrote beside it, or their folder.',
  });
}

/** A list of micro-operations such as `[:append 3 1]` or `[:r x nil]`. */
const isTransaction = (value: Json): boolean =>
  Array.isArray(value) && value.every((step: Json) => Array.isArray(step) && typeof step[0] === 'string');

const stepVerbs: ReadonlySet<Json | undefined> = new Set(['append', 'r', 'w', 'read', 'write']);
const isStep = (step: Json): boolean => Array.isArray(step) && step.length === 3 && stepVerbs.has(step[0]);

const isNearlyStep = (step: Json): boolean =>
  Array.isArray(step) && step.length === 3 && typeof step[0] === 'string' && stepVerbs.has(plainWord(step[0]));

/** `["R", "x", null]` as `["r", "x", null]`. */
function withPlainSteps(value: Json): Json {
  if (!Array.isArray(value) || value.every(isStep) || !value.every(isNearlyStep)) return value;
  return value.map((step: readonly Json[]) => [plainWord(String(step[0])), ...step.slice(1)]);
}

/** Some workloads call their transactions `:read` and `:write`, after what is in them. */
function asTransaction(operation: Operation): Operation {
  const { action, input, completion } = operation;
  if (action === 'txn') return operation;
  const steps = input === null && completion.type === 'ok' ? completion.output : input;
  const isOne = Array.isArray(steps) && steps.length > 0 && steps.every(isStep);
  return isOne ? { ...operation, action: 'txn' } : operation;
}

/** Keys as text: 1 and "1" are two keys, so the second kind to come is told apart by its quotes. */
function keyNames(): (key: Json) => string {
  const names = new Map<Json, string>();
  const owners = new Map<string, string>();
  return (key) => {
    const known = names.get(key);
    if (known !== undefined) return known;
    const exact = JSON.stringify(key);
    const plain = typeof key === 'string' ? key : exact;
    const name = (owners.get(plain) ?? exact) === exact ? plain : `${exact} (${typeof key})`;
    owners.set(name, exact);
    if (typeof key !== 'object') names.set(key, name);
    return name;
  };
}
