/**
 * Writes a history as Jepsen's `history.edn`: one operation map per line, including the nemesis.
 *
 * Like Jepsen, it repeats the argument in the `:ok` of a write, because Knossos reads the value from there. EDN has a total
 * order, so if a call and a return of two processes have the same time, the call is written first to keep them concurrent.
 */

import { type History, type Json, type Operation, unknownNode } from '../../core/model/types.ts';
import { HarnessError } from '../../core/util/errors.ts';
import { hasKafkaSteps, type KafkaEvidence } from './pairing.ts';

const noted = '; pitchpole check --model ';

/** Reads the model from the comment on the first line of a converted file. */
export const modelNoted = (text: string): string | undefined =>
  text.startsWith(noted) ? /^\S+/.exec(text.slice(noted.length, noted.length + 100))?.[0] : undefined;

/**
 * Yields the lines without newlines.
 *
 * @param model Written as a comment, because a read of nil or a failed compare-and-set may mean more than it does in Jepsen.
 * @throws HarnessError (`bad-input`) if the history has no times.
 */
export function* ednLinesOf(history: History, model?: string): Generator<string> {
  if (history.header.facts?.timeless === true) {
    throw new HarnessError({
      code: 'bad-input',
      message: 'This history has sessions but no times, and EDN would impose an order on them.',
      hint: 'Convert it with --to jsonl instead.',
    });
  }
  if (model !== undefined) yield `${noted}${model}`;
  let index = 0;
  for (const { fields, time } of [...inOrder(history)]) {
    yield `{:index ${index++}, :time ${number(time)}, ${fields}}`;
  }
}

interface Line {
  readonly time: number;
  readonly fields: string;
}

/** The call or the return of an operation. */
interface Moment {
  readonly time: number;
  readonly operation: Operation;
  readonly returns: boolean;
}

function* inOrder(history: History): Generator<Line> {
  const faults = faultLines(history).sort((a, b) => a.time - b.time);
  const moments: Moment[] = history.operations.flatMap((operation) => {
    const call = { time: operation.calledAt, operation, returns: false };
    return operation.returnedAt === undefined
      ? [call]
      : [call, { time: operation.returnedAt, operation, returns: true }];
  });
  moments.sort(
    (a, b) => a.time - b.time || Number(a.returns) - Number(b.returns) || a.operation.index - b.operation.index,
  );
  const processes = createProcesses(history.operations);
  let fault = 0;
  for (let at = 0; at < moments.length;) {
    const time = moments[at]?.time ?? 0;
    let end = at;
    while (end < moments.length && moments[end]?.time === time) end++;
    for (; (faults[fault]?.time ?? Number.POSITIVE_INFINITY) <= time; fault++) yield faults[fault] as Line;
    for (const moment of untied(moments.slice(at, end), processes)) {
      const process = moment.returns ? processes.returned(moment.operation) : processes.called(moment.operation);
      yield {
        time,
        fields: moment.returns ? returnFields(moment.operation, process) : callFields(moment.operation, process),
      };
    }
    at = end;
  }
  for (; fault < faults.length; fault++) yield faults[fault] as Line;
}

/**
 * Orders simultaneous events: calls first, then returns, so that they are all concurrent. If a process returns and calls again
 * at this time, its call follows its return, provided that no other process returns too. Otherwise the call would appear to
 * follow the other operations, so it stays first and gets a fresh process number.
 */
function* untied(moments: readonly Moment[], processes: Processes): Generator<Moment> {
  const returning = new Set(moments.filter(({ returns }) => returns).map(({ operation }) => operation.process));
  const waits = ({ operation, returns }: Moment): boolean =>
    !returns && returning.size === 1 && processes.isOpen(operation.process);
  const late = new Set(moments.filter(waits).map(({ operation }) => operation));
  for (const moment of moments) if (!late.has(moment.operation)) yield moment;
  for (const delayed of late) yield* moments.filter(({ operation }) => operation === delayed);
}

interface Processes {
  isOpen(process: number): boolean;
  /** Returns the process number to write. */
  called(operation: Operation): number;
  returned(operation: Operation): number;
}

function createProcesses(operations: readonly Operation[]): Processes {
  const writtenAs = new Map<number, number>(); // by operation index, while the operation is open
  const open = new Map<number, number>(); // the number of open operations, by original process
  const busy = new Set<number>();
  let fresh = operations.reduce((max, { process }) => Math.max(max, process), -1) + 1;
  return {
    isOpen: (process) => (open.get(process) ?? 0) > 0,
    called({ index, process }) {
      const name = busy.has(process) ? fresh++ : process;
      busy.add(name);
      writtenAs.set(index, name);
      open.set(process, (open.get(process) ?? 0) + 1);
      return name;
    },
    returned({ index, process }) {
      const name = writtenAs.get(index) ?? process;
      writtenAs.delete(index);
      busy.delete(name);
      open.set(process, (open.get(process) ?? 1) - 1);
      return name;
    },
  };
}

function faultLines({ faults }: History): Line[] {
  return faults
    .filter(({ skipped }) => skipped === undefined)
    .flatMap(({ nemesis, what, from, until }) => {
      const line = (time: number, verb: string): Line => ({
        time,
        fields: `:type :info, :process :nemesis, :f ${keyword(`${verb}-${nemesis}`)}, :value ${string(what)}`,
      });
      return until === undefined ? [line(from, 'start')] : [line(from, 'start'), line(until, 'stop')];
    });
}

const callFields = (operation: Operation, process: number): string =>
  fields(operation, process, 'invoke', operation.input);

/** The `:ok` of these actions always has the output. For other actions, a null output is replaced by the argument. */
const observing: readonly string[] = ['read', 'get', 'dequeue', 'pop', 'peek', 'txn'];

function returnFields(operation: Operation, process: number): string {
  const { action, input, completion } = operation;
  const { output = null, moved } = completion as KafkaEvidence;
  const move = action === 'assign' ? ':seek-to-beginning? true' : `:rebalance-log [{:keys ${edn(moved ?? [])}}]`;
  const suffix = moved === undefined ? '' : `, ${move}`;
  if (completion.type !== 'ok') {
    const value = hasKafkaSteps(output) ? output : input;
    return `${fields(operation, process, completion.type, value)}, :error ${string(completion.error)}${suffix}`;
  }
  const hasOutput = observing.includes(action) || (output !== null && action !== 'cas');
  return `${fields(operation, process, 'ok', hasOutput ? output : input)}${suffix}`;
}

function fields({ action, key, node, phase }: Operation, process: number, type: string, value: Json): string {
  const hasSteps = Array.isArray(value) && (action === 'txn' || hasKafkaSteps(value));
  const written = hasSteps ? `[${value.map(microOperation).join(' ')}]` : edn(value);
  const about = `:type :${type}, :process ${process}, :f ${keyword(action)}`;
  const extra = `${node === unknownNode ? '' : `, :node ${string(node)}`}${phase === 'final' ? ', :final? true' : ''}`;
  // Without the tag, a tool that expects a single object would read the pair as a value and report a false violation.
  return key === undefined
    ? `${about}, :value ${written}${extra}`
    : `${about}, :value #jepsen.independent/tuple [${string(key)} ${written}]${extra}`;
}

/** The verb is a keyword, as in `[:append 3 1]`. In Knossos' multi-register model the register is one too: `[:read :x nil]`. */
function microOperation(step: Json): string {
  const [verb, name, ...rest] = Array.isArray(step) ? (step as readonly Json[]) : [];
  if (typeof verb !== 'string') return edn(step);
  const isKnossos = (verb === 'read' || verb === 'write') && typeof name === 'string';
  const key = name === undefined ? [] : [isKnossos ? keyword(name) : edn(name)];
  return `[${[keyword(verb), ...key, ...rest.map(edn)].join(' ')}]`;
}

function edn(value: Json): string {
  if (value === null) return 'nil';
  if (typeof value === 'string') return string(value);
  if (typeof value === 'number') return number(value);
  if (typeof value === 'boolean') return String(value);
  if (Array.isArray(value)) return `[${value.map(edn).join(' ')}]`;
  return `{${Object.entries(value)
    .map(([name, field]) => `${string(name)} ${edn(field)}`)
    .join(', ')}}`;
}

/** An unsafe integer is written with an exponent, so that it does not look exact. */
const number = (value: number): string =>
  Number.isInteger(value) && !Number.isSafeInteger(value) ? value.toExponential() : String(value);

/** A name that is not a valid keyword is written as a string, which pitchpole reads the same way. */
const keyword = (name: string): string => (/^[A-Za-z*!_?<>=][\w*+!?<>=.-]*$/.test(name) ? `:${name}` : string(name));

/** Control characters and halves of surrogate pairs are escaped: neither would survive in UTF-8 text as they are. */
const string = (text: string): string =>
  `"${text.replace(/["\\]/g, '\\$&').replace(/[\p{Cc}\p{Cs}]/gu, (character) => {
    const named = { '\n': '\\n', '\t': '\\t', '\r': '\\r' }[character];
    return named ?? `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
  })}"`;
