/**
 * Records a history in memory and, optionally, streams it line by line, so that a killed controller leaves a readable
 * file.
 *
 * Each line is one event. The first is the header and the last is `end`. A file without `end` comes from an interrupted
 * run and can still be checked.
 */
import type {
  Call,
  Completion,
  Fault,
  History,
  HistoryHeader,
  Invocation,
  Message,
  Nanos,
  NodeEvent,
  NodeId,
  Observation,
  Operation,
} from '../model/types.ts';

export type HistoryLine =
  | ({ readonly t: 'header' } & HistoryHeader)
  | ({ readonly t: 'invoke' } & Pick<Operation, 'index' | 'process' | 'node' | 'action' | 'key' | 'input' | 'phase'> & {
        readonly at: Nanos;
        readonly due?: Nanos;
      })
  | { readonly t: 'return'; readonly index: number; readonly at: Nanos; readonly completion: Completion }
  | ({ readonly t: 'fault' } & Omit<Fault, 'healed' | 'until'>)
  | { readonly t: 'heal'; readonly id: number; readonly until: Nanos; readonly healed: Fault['healed'] }
  | ({ readonly t: 'observe' } & Observation)
  | ({ readonly t: 'event' } & NodeEvent)
  | ({ readonly t: 'message' } & Message)
  | ({ readonly t: 'call' } & Call)
  | { readonly t: 'end'; readonly at: Nanos };

export interface Recorder {
  readonly header: HistoryHeader;
  /** Returns the operation's index. `due` is the scheduled time of an operation that started late. */
  invoke(
    invocation: Invocation,
    process: number,
    node: NodeId,
    at: Nanos,
    phase: 'main' | 'final',
    due?: Nanos | undefined,
  ): number;
  complete(index: number, completion: Completion, at: Nanos): void;
  /** Returns the fault's id. */
  fault(fault: Omit<Fault, 'id' | 'healed' | 'until'>): number;
  heal(id: number, until: Nanos, healed: Fault['healed']): void;
  observe(observation: Observation): void;
  event(event: NodeEvent): void;
  message(message: Message): void;
  call(call: Call): void;
  /** A live view of the history recorded so far. */
  soFar(): History;
  /** Ends the recording. Nothing may be recorded afterwards. */
  end(at: Nanos): History;
}

/** @param sink Receives each line as it is recorded, without the newline. */
export function createRecorder(header: HistoryHeader, sink?: (line: string) => void): Recorder {
  const log = createLog(header);
  let operations = 0;
  let faults = 0;
  // Most runs are never stored, so lines are only built if there is a sink.
  let write = sink === undefined ? undefined : (line: HistoryLine): void => sink(JSON.stringify(line));
  write?.({ t: 'header', ...header });
  return {
    header,
    invoke(invocation, process, node, at, phase, due) {
      const { action, input, key } = invocation;
      const index = operations++;
      log.invoke(index, process, node, action, key, input, phase, at, due);
      const keyed = key === undefined ? { action, input } : { action, key, input };
      write?.({ t: 'invoke', index, process, node, ...keyed, phase, at, ...(due === undefined ? {} : { due }) });
      return index;
    },
    complete(index, completion, at) {
      log.complete(index, completion, at);
      write?.({ t: 'return', index, at, completion });
    },
    fault(fault) {
      const id = faults++;
      log.fault({ id, ...fault });
      write?.({ t: 'fault', id, ...fault });
      return id;
    },
    heal(id, until, healed) {
      log.heal(id, until, healed);
      write?.({ t: 'heal', id, until, healed });
    },
    observe(observation) {
      log.observe(observation);
      write?.({ t: 'observe', ...observation });
    },
    event(event) {
      log.event(event);
      write?.({ t: 'event', ...event });
    },
    message(message) {
      log.message(message);
      write?.({ t: 'message', ...message });
    },
    call(call) {
      log.call(call);
      write?.({ t: 'call', ...call });
    },
    soFar: log.history,
    end(at) {
      log.end(at);
      write?.({ t: 'end', at });
      // A restart that the run did not wait for may still report, and a line after the end would make the file unreadable.
      write = undefined;
      return log.history();
    },
  };
}

/** Serializes a finished history. Reading the lines back gives the same history. */
export function* linesOf(history: History): Generator<string> {
  yield JSON.stringify({ t: 'header', ...history.header });
  const lines: { at: Nanos; order: number; line: HistoryLine }[] = [];
  const put = (at: Nanos, order: number, line: HistoryLine): void => {
    lines.push({ at, order, line });
  };
  for (const operation of history.operations) {
    const { index, process, node, action, key, input, calledAt, dueAt, returnedAt, completion, phase } = operation;
    put(calledAt, 1, {
      t: 'invoke',
      index,
      process,
      node,
      action,
      ...(key === undefined ? {} : { key }),
      input,
      ...(phase === undefined ? {} : { phase }),
      at: calledAt,
      ...(dueAt === undefined ? {} : { due: dueAt }),
    });
    if (returnedAt !== undefined) put(returnedAt, 2, { t: 'return', index, at: returnedAt, completion });
  }
  for (const { healed, until, ...fault } of history.faults) {
    put(fault.from, 0, { t: 'fault', ...fault });
    if (until !== undefined) put(until, 0, { t: 'heal', id: fault.id, until, healed });
  }
  for (const observation of history.observations) put(observation.at, 3, { t: 'observe', ...observation });
  for (const event of history.events) put(event.at, 3, { t: 'event', ...event });
  for (const message of history.messages) put(message.sentAt, 4, { t: 'message', ...message });
  for (const call of history.calls ?? []) put(history.endedAt, 5, { t: 'call', ...call });
  lines.sort((a, b) => a.at - b.at || a.order - b.order);
  for (const { line } of lines) yield JSON.stringify(line);
  if (history.complete) yield JSON.stringify({ t: 'end', at: history.endedAt });
}

/** Operations are completed in place instead of copied, because a run has thousands. */
type OpenOperation = { -readonly [Field in keyof Operation]: Operation[Field] };

export const stillOpen: Completion = { type: 'info', error: 'still open when the run ended' };

export function createLog(header: HistoryHeader) {
  const operations: OpenOperation[] = [];
  const faults: Fault[] = [];
  const observations: Observation[] = [];
  const events: NodeEvent[] = [];
  const messages: Message[] = [];
  const calls: Call[] = [];
  // A field is updated in place, while a variable of a closure would allocate each large number.
  const latest = { at: 0 };
  let complete = false;
  // Events from containers can arrive out of order.
  let areEventsSorted = true;
  const sortedEvents = (): readonly NodeEvent[] => {
    if (!areEventsSorted) events.sort((a, b) => a.at - b.at);
    areEventsSorted = true;
    return events;
  };
  const advanceTo = (at: Nanos): void => {
    if (at > latest.at) latest.at = at;
  };
  return {
    invoke(
      index: number,
      process: number,
      node: NodeId,
      action: string,
      key: string | undefined,
      input: Operation['input'],
      phase: Operation['phase'],
      calledAt: Nanos,
      dueAt: Nanos | undefined,
    ): void {
      advanceTo(calledAt);
      const operation: OpenOperation = { index, process, node, action, input, calledAt, completion: stillOpen };
      if (key !== undefined) operation.key = key;
      if (phase !== undefined) operation.phase = phase;
      if (dueAt !== undefined) operation.dueAt = dueAt;
      operations[index] = operation;
    },
    complete(index: number, completion: Completion, at: Nanos): void {
      const operation = operations[index];
      if (operation === undefined) throw new Error(`operation ${index} returned before it was invoked`);
      advanceTo(at);
      operation.returnedAt = at;
      operation.completion = completion;
    },
    /** Like `invoke`, for an operation that the caller has built. */
    add(operation: Operation): void {
      advanceTo(operation.calledAt);
      operations[operation.index] = operation;
    },
    fault(fault: Omit<Fault, 'healed' | 'until'>): void {
      advanceTo(fault.from);
      faults[fault.id] = { ...fault, healed: [] };
    },
    heal(id: number, until: Nanos, healed: Fault['healed']): void {
      const fault = faults[id];
      if (fault === undefined) throw new Error(`fault ${id} was healed before it was injected`);
      advanceTo(until);
      faults[id] = { ...fault, until, healed };
    },
    observe(observation: Observation): void {
      advanceTo(observation.at);
      observations.push(observation);
    },
    event(event: NodeEvent): void {
      advanceTo(event.at);
      if (event.at < (events.at(-1)?.at ?? event.at)) areEventsSorted = false;
      events.push(event);
    },
    message(message: Message): void {
      messages.push(message);
    },
    call(call: Call): void {
      calls.push(call);
    },
    end(at: Nanos): void {
      advanceTo(at);
      complete = true;
    },
    history: (): History => ({
      header,
      operations,
      faults,
      observations,
      events: sortedEvents(),
      messages,
      ...(calls.length === 0 ? {} : { calls }),
      endedAt: latest.at,
      complete,
    }),
  };
}
