/**
 * Turns Jepsen's operation maps, `{:process 0, :type :invoke, :f :read, :value nil}`, into the operations of a history. The
 * maps may come from EDN, from elle-cli's JSON or from a log.
 *
 * Nemesis operations, which are all `:info`, are skipped. A client operation without a numeric process is an error, because
 * skipping its writes could make a correct history invalid.
 */

import type { Json, Operation } from '../../core/model/types.ts';
import { defined } from '../../core/util/defined.ts';
import { HarnessError } from '../../core/util/errors.ts';
import { withoutDrains } from './drains.ts';
import { isTuple } from './edn-reader.ts';
import { hasText, settleNumbers } from './numbers-as-text.ts';
import { type LogEvent, malformed, type ParsedHistory, pairEvents, unsupportedRecords } from './pairing.ts';
import { pairWithoutCalls, pairWithoutProcesses } from './partial-logs.ts';
import { plainAction, plainWord, wholeNumber } from './spelling.ts';

export interface OpMap {
  /** The line on which the map begins. Starts at 1. */
  readonly line: number;
  readonly value: Json;
}

export interface Reading {
  /** Treat every client's `:value` as `[key value]` even if it is not tagged (`jepsen.independent`). */
  readonly independent?: boolean;
}

type OperationMap = { readonly [key: string]: Json };

const types = ['invoke', 'ok', 'fail', 'info'] as const;

/** @throws HarnessError (`bad-input`) with the file, the line and what was expected. */
export function fromOpMaps(
  given: readonly OpMap[],
  file: string,
  { independent = false }: Reading = {},
): ParsedHistory {
  if (given.length === 0) throw malformed(file, 1, 'at least one operation `{:process 0, :type :invoke, :f :read, …}`');
  refuseResults(given, file);
  const maps = withNumberedClients(given.some(lacksType) ? given.map(withPlainKeys) : given);
  refuseOtherRecords(given, maps, file);
  // Elle's and elle-cli's examples omit the process. If one client operation has it, all must.
  const withoutProcesses = maps.every(({ value }) => isMap(value) && typeof processIn(value) !== 'number');
  const first = eventsOf(maps, file, independent, withoutProcesses);
  const { events, isAllTransactions } = first.hasNumberAsText
    ? eventsOf(settleNumbers(maps, file), file, independent, withoutProcesses)
    : first;
  const operations = pair(events, file, withoutProcesses);
  return isAllTransactions ? { operations } : withoutDrains(operations.map(asTransaction));
}

/** The events, and two properties of the file that are found in the same pass. */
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
    const verb = action ?? (isTransaction(value) ? 'txn' : undefined); // Elle's histories may omit :f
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
    const isError = type === 'fail' || type === 'info';
    const reason = error ?? (isError && typeof value === 'string' ? value : undefined);
    events.push({
      line,
      process,
      type,
      action: plainAction(verb),
      ...defined({ key, node: typeof map.node === 'string' ? map.node : undefined, moved: movedKeys(map) }),
      ...(map['final?'] === true ? { isFinal: true } : {}),
      value: withPlainSteps(value),
      ...(reason === undefined ? {} : { error: typeof reason === 'string' ? reason : JSON.stringify(reason) }),
    });
  }
  return { events, hasNumberAsText, isAllTransactions };
}

/** The Kafka keys whose consumer position was moved by a seek to the beginning or by a rebalance. */
function movedKeys(map: OperationMap): readonly Json[] | undefined {
  const listOf = (value: Json | undefined): readonly Json[] => (Array.isArray(value) ? value : []);
  if (map['seek-to-beginning?'] === true) return listOf(map.value);
  if (map['rebalance-log'] === undefined) return undefined;
  return listOf(map['rebalance-log']).flatMap((entry) => (isMap(entry) ? listOf(entry.keys) : []));
}

function pair(events: readonly LogEvent[], file: string, withoutProcesses: boolean): Operation[] {
  if (events.every(({ type }) => type !== 'invoke')) return pairWithoutCalls(events, withoutProcesses);
  return withoutProcesses ? pairWithoutProcesses(events, file) : pairEvents(events, file).operations;
}

const isMap = (value: Json): value is OperationMap =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const lacksType = ({ value }: OpMap): boolean => isMap(value) && value.type === undefined;

/** Normalizes field names: `{"Type": …}` becomes `{"type": …}`. */
function withPlainKeys(map: OpMap): OpMap {
  const { line, value } = map;
  if (!isMap(value) || !lacksType(map)) return map;
  return { line, value: Object.fromEntries(Object.entries(value).map(([name, field]) => [plainWord(name), field])) };
}

/** Numbers the clients if all of them have names, usually those of their nodes. A mix of names and numbers is an error. */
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
  return maps.map((map) => {
    const process = isMap(map.value) ? processIn(map.value) : undefined;
    const number = typeof process === 'string' ? clients.get(process) : undefined;
    return number === undefined ? map : { ...map, value: { ...(map.value as OperationMap), process: number } };
  });
}

const knownType = ({ type }: OperationMap): (typeof types)[number] | undefined =>
  types.find((known) => known === type) ??
  (typeof type === 'string' ? types.find((known) => known === plainWord(type)) : undefined);

/** Returns a client's number, or the name of another process such as the nemesis. */
function processIn({ process }: OperationMap): number | string | undefined {
  if (typeof process === 'string') return wholeNumber(process) ?? plainWord(process);
  return process === undefined || process === null ? undefined : typeof process === 'number' ? process : 'unnamed';
}

/** Rejects the records of another tool. Blaming their first line for a missing `:type` would be misleading. */
function refuseOtherRecords([first]: readonly OpMap[], maps: readonly OpMap[], file: string): void {
  const isOperation = ({ value }: OpMap): boolean =>
    isMap(value) && (value.f !== undefined || (knownType(value) !== undefined && value.value !== undefined));
  if (first === undefined || !isMap(first.value) || maps.some(isOperation)) return;
  const fields = Object.keys(first.value);
  if (!fields.every((name) => name === 'process' || name === 'type'))
    throw unsupportedRecords(file, first.line, fields);
}

/** Rejects Jepsen's `results.edn`, which is a single map with the analysis. */
function refuseResults(maps: readonly OpMap[], file: string): void {
  const [only] = maps;
  if (maps.length !== 1 || only === undefined || !isMap(only.value) || only.value['valid?'] === undefined) return;
  throw new HarnessError({
    code: 'bad-input',
    message: `${file}:${only.line}: this is the result of an analysis (\`:valid?\`), not a history.`,
    hint: 'Pass the `history.edn` in the same folder, or the folder itself.',
  });
}

/** A list of micro-operations such as `[:append 3 1]` or `[:r x nil]`. */
const isTransaction = (value: Json): boolean =>
  Array.isArray(value) && value.every((step: Json) => Array.isArray(step) && typeof step[0] === 'string');

const stepVerbs: ReadonlySet<Json | undefined> = new Set(['append', 'r', 'w', 'read', 'write']);
const isStep = (step: Json): boolean => Array.isArray(step) && step.length === 3 && stepVerbs.has(step[0]);

const isNearlyStep = (step: Json): boolean =>
  Array.isArray(step) && step.length === 3 && typeof step[0] === 'string' && stepVerbs.has(plainWord(step[0]));

/** Normalizes the verbs of steps: `["R", "x", null]` becomes `["r", "x", null]`. */
function withPlainSteps(value: Json): Json {
  if (!Array.isArray(value) || value.every(isStep) || !value.every(isNearlyStep)) return value;
  return value.map((step: readonly Json[]) => [plainWord(String(step[0])), ...step.slice(1)]);
}

/** Some workloads name a transaction `:read` or `:write` after its steps. */
function asTransaction(operation: Operation): Operation {
  const { action, input, completion } = operation;
  if (action === 'txn') return operation;
  const steps = input === null && completion.type === 'ok' ? completion.output : input;
  const hasSteps = Array.isArray(steps) && steps.length > 0 && steps.every(isStep);
  return hasSteps ? { ...operation, action: 'txn' } : operation;
}

/** Converts keys to text. 1 and "1" are different keys, so the one that appears second gets its type as a suffix. */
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
