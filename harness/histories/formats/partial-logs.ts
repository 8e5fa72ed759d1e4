/**
 * Pairs operations in logs that omit the processes, as elle-cli's examples do, or that have only completions.
 *
 * If the time of an invocation is unknown, the earliest possible time is used. A longer operation has more valid orders, so
 * this can hide a violation of linearizability but cannot create one.
 */
import type { Json, Operation } from '../../core/model/types.ts';
import { completionOf, hasKafkaSteps, type LogEvent, malformed, openOperation } from './pairing.ts';

/** Matches each completion to an open invocation with the same action and argument. Every operation gets its own process. */
export function pairWithoutProcesses(events: readonly LogEvent[], file: string): Operation[] {
  const operations: Operation[] = [];
  const open: { readonly index: number; readonly call: LogEvent; calledAt: number }[] = [];
  events.forEach((event, position) => {
    if (event.type === 'invoke') {
      const index = operations.length;
      open.push({ index, call: event, calledAt: position });
      operations.push({ ...openOperation(event, index, position), process: index });
      return;
    }
    const [first, ...others] = open.filter(({ call }) => completes(call, event));
    if (first === undefined) throw malformed(file, event.line, `a call of ${event.action} before its ${event.type}`);
    open.splice(open.indexOf(first), 1);
    for (const other of others) other.calledAt = first.calledAt;
    const { index, calledAt } = first;
    const operation = operations[index] as Operation;
    operations[index] = { ...operation, calledAt, returnedAt: position, completion: completionOf(event) };
  });
  return inCallOrder(operations);
}

/** Each operation may have been invoked at any time after the previous operation of its process. */
export function pairWithoutCalls(events: readonly LogEvent[], withoutProcesses: boolean): Operation[] {
  const idleSince = new Map<number, number>();
  return inCallOrder(
    events.map((event, index) => {
      const process = withoutProcesses ? index : event.process;
      const calledAt = idleSince.get(process) ?? 0;
      const returnedAt = 2 * index + 1;
      idleSince.set(process, returnedAt + 1);
      const call = { ...event, process, value: argumentOf(event) };
      return { ...openOperation(call, index, calledAt), returnedAt, completion: completionOf(event) };
    }),
  );
}

/** Reconstructs the argument from a completion by removing the values that were read. */
function argumentOf({ action, type, value }: LogEvent): Json {
  if (type !== 'ok') return value;
  if (Array.isArray(value) && value.every((step: Json) => Array.isArray(step) && step.length === 3)) {
    return (value as readonly Json[][]).map(
      (step): Json => (/^r/.test(String(step[0])) ? [...step.slice(0, 2), null] : step),
    );
  }
  return ['read', 'get', 'dequeue', 'pop', 'peek'].includes(action) ? null : value;
}

function completes(call: LogEvent, { action, key, type, value }: LogEvent): boolean {
  if (call.action !== action || call.key !== key) return false;
  const output = hasKafkaSteps(value) ? value.map(withoutKafkaResult) : value;
  return matches(call.value, value) || matches(call.value, output) || (type !== 'ok' && typeof value === 'string');
}

/** Removes the messages from a poll step and the offset from a send step. */
function withoutKafkaResult(step: Json): Json {
  const [verb = null, key = null, sent = null] = step as readonly Json[];
  return verb === 'poll' ? [verb] : [verb, key, Array.isArray(sent) ? (sent[1] ?? null) : sent];
}

/** Whether the output repeats the argument. A nil on either side matches anything. */
function matches(argument: Json, output: Json): boolean {
  if (argument === null || output === null || argument === output) return true;
  if (Array.isArray(argument) && Array.isArray(output)) {
    return argument.length === output.length && argument.every((part: Json, at) => matches(part, output[at] as Json));
  }
  return typeof argument === 'object' && JSON.stringify(argument) === JSON.stringify(output);
}

const inCallOrder = (operations: readonly Operation[]): Operation[] =>
  operations
    .toSorted((a, b) => a.calledAt - b.calledAt || a.index - b.index)
    .map((operation, index) => ({ ...operation, index }));
