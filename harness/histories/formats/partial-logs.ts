/**
 * Histories that leave out what pairs a call with its return: the processes, as elle-cli's examples do, or the calls, when
 * somebody kept the `:ok` lines alone.
 *
 * Where it cannot be known when an operation was called, the earliest moment is taken. An operation that is
 * given more time than it had can be explained in more ways, so this may hide a fault, but it convicts nobody who is innocent.
 */
import type { Json, Operation } from '../../core/model/types.ts';
import { type LogEvent, malformed, placeOf } from './pairing.ts';

/** A return belongs to a call of the same action, whose argument it repeats or answers. Nobody shares a process. */
export function pairWithoutProcesses(events: readonly LogEvent[], file: string): Operation[] {
  const operations: Operation[] = [];
  const open: { readonly index: number; readonly call: LogEvent; calledAt: number }[] = [];
  events.forEach((event, position) => {
    if (event.type === 'invoke') {
      const index = operations.length;
      open.push({ index, call: event, calledAt: position });
      operations.push(operationOf(event, index, index, event.value, position));
      return;
    }
    const candidates = open.filter(({ call }) => answers(call, event));
    const [first, ...others] = candidates;
    if (first === undefined) throw malformed(file, event.line, `a call of ${event.action} before its ${event.type}`);
    open.splice(open.indexOf(first), 1);
    for (const other of others) other.calledAt = first.calledAt;
    const { index, call, calledAt } = first;
    operations[index] = {
      ...operationOf(call, index, index, call.value, calledAt),
      returnedAt: position,
      completion: completionOf(event),
    };
  });
  return inOrder(operations);
}

/** Each operation may have been called at any time after the one before it of the same process. */
export function pairWithoutCalls(events: readonly LogEvent[], withoutProcesses: boolean): Operation[] {
  const free = new Map<number, number>();
  return inOrder(
    events.map((event, index) => {
      const process = withoutProcesses ? index : event.process;
      const calledAt = free.get(process) ?? 0;
      const returnedAt = 2 * index + 1;
      free.set(process, returnedAt + 1);
      return {
        ...operationOf(event, index, process, argumentOf(event), calledAt),
        returnedAt,
        completion: completionOf(event),
      };
    }),
  );
}

function operationOf(event: LogEvent, index: number, process: number, input: Json, calledAt: number): Operation {
  const completion = { type: 'info', error: 'the log ends before it returned' } as const;
  return { index, process, action: event.action, input, calledAt, completion, ...placeOf(event) };
}

const completionOf = ({ type, value, error }: LogEvent): Operation['completion'] =>
  type === 'ok'
    ? { type, output: value }
    : { type: type === 'fail' ? type : 'info', error: error ?? `:${type} in the log` };

/** Of an answer: what was read is no argument. */
function argumentOf({ action, type, value }: LogEvent): Json {
  if (type !== 'ok') return value;
  if (Array.isArray(value) && value.every((step: Json) => Array.isArray(step) && step.length === 3)) {
    return (value as readonly Json[][]).map(
      (step): Json => (/^r/.test(String(step[0])) ? [...step.slice(0, 2), null] : step),
    );
  }
  return ['read', 'get', 'dequeue', 'pop', 'peek'].includes(action) ? null : value;
}

function answers(call: LogEvent, { action, key, type, value }: LogEvent): boolean {
  if (call.action !== action || call.key !== key) return false;
  return fits(call.value, value) || (type !== 'ok' && typeof value === 'string');
}

/** Whether an answer repeats the argument, but for what the argument left open. */
function fits(asked: Json, told: Json): boolean {
  if (asked === null || told === null || asked === told) return true;
  if (Array.isArray(asked) && Array.isArray(told)) {
    return asked.length === told.length && asked.every((part: Json, at) => fits(part, told[at] as Json));
  }
  return typeof asked === 'object' && JSON.stringify(asked) === JSON.stringify(told);
}

/** Histories are in the order of the calls. */
const inOrder = (operations: readonly Operation[]): Operation[] =>
  operations
    .toSorted((a, b) => a.calledAt - b.calledAt || a.index - b.index)
    .map((operation, index) => ({ ...operation, index }));
