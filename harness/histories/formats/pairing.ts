/**
 * Pairs the lines of an imported log into operations. Only the order of the lines is trusted, because some logs have no
 * timestamps and others have them out of order. The times of an operation are therefore the positions of its lines.
 */

import { formatCount, truncate } from '../../core/measure/format.ts';
import { type Completion, type Json, type Operation, unknownNode } from '../../core/model/types.ts';
import { HarnessError } from '../../core/util/errors.ts';
import { createSharing } from '../sharing.ts';

/** The result of every reader of an imported format. */
export interface ParsedHistory {
  readonly operations: Operation[];
  /** The reason why the history cannot be checked, for example that it has no client operations. */
  readonly note?: string;
  /** The format has no times: only operations of the same session are ordered. */
  readonly timeless?: true;
}

/** One line of a log: an invocation, or the completion of the process's last invocation. */
export interface LogEvent {
  /** For error messages. Starts at 1. */
  readonly line: number;
  readonly process: number;
  readonly type: 'invoke' | 'ok' | 'fail' | 'info';
  readonly action: string;
  readonly key?: string | undefined;
  /** The argument of an `invoke`, or the output of an `ok`. */
  readonly value: Json;
  /** The error of a `fail` or `info`. */
  readonly error?: string | undefined;
  /** The node that received the request, if the log records it. */
  readonly node?: string | undefined;
  /** Whether this is a final read. */
  readonly isFinal?: boolean;
  /** Kafka keys whose consumer position a rebalance or a seek moved during the operation. */
  readonly moved?: readonly Json[] | undefined;
}

/** What the Kafka checker needs from a completion in addition to its outcome. */
export interface KafkaEvidence {
  /** The completed steps. Offsets and polled messages count even if the transaction did not succeed. */
  readonly output?: Json;
  readonly moved?: readonly Json[];
}

const defaultErrors = { fail: ':fail in the log', info: ':info in the log' } as const;

const isKafkaStep = (step: Json): boolean => Array.isArray(step) && (step[0] === 'send' || step[0] === 'poll');

export const hasKafkaSteps = (value: Json): value is readonly Json[] =>
  Array.isArray(value) && value.length > 0 && value.every(isKafkaStep);

export function completionOf({ type, value, error, moved }: LogEvent, output = value): Completion & KafkaEvidence {
  const completion: Completion & KafkaEvidence =
    type === 'ok'
      ? { type, output }
      : { type: type === 'fail' ? type : 'info', error: error ?? defaultErrors[type === 'fail' ? type : 'info'] };
  if (type !== 'ok' && hasKafkaSteps(value)) Object.assign(completion, { output });
  return moved === undefined ? completion : { ...completion, moved };
}

/** An operation that has been invoked and has not completed. */
export function openOperation(event: LogEvent, index: number, calledAt: number): Operation {
  const { process, action, value, key, node = unknownNode, isFinal } = event;
  return {
    index,
    process,
    action,
    input: value,
    calledAt,
    completion: { type: 'info', error: 'the log ends before it returned' },
    node,
    ...(key === undefined ? {} : { key }),
    ...(isFinal === true ? { phase: 'final' } : {}),
  };
}

/** The same fields as `openOperation`, with a completion. Object literals take a fraction of the time and memory of a spread. */
function completedOperation(
  { event, input, index, calledAt }: Call,
  returnedAt: number,
  completion: Completion,
): Operation {
  const { process, action, key, node = unknownNode, isFinal } = event;
  const operation: Operation =
    key === undefined
      ? { index, process, action, input, calledAt, completion, node, returnedAt }
      : { index, process, action, input, calledAt, completion, node, key, returnedAt };
  return isFinal === true ? { ...operation, phase: 'final' } : operation;
}

interface Call {
  readonly event: LogEvent;
  readonly input: Json;
  readonly index: number;
  readonly calledAt: number;
}

/** @throws HarnessError (`bad-input`) for a completion without an invocation, or a second invocation by a busy process. */
export function pairEvents(events: Iterable<LogEvent>, file: string): ParsedHistory {
  const operations: (Operation | undefined)[] = [];
  const processes = new Map<number, { open: Call | undefined }>();
  const share = createSharing();
  let position = -1;
  for (const event of events) {
    position++;
    const { line, process, type, action, value } = event;
    let client = processes.get(process);
    if (client === undefined) {
      client = { open: undefined };
      processes.set(process, client);
    }
    const { open } = client;
    if (type === 'invoke') {
      if (open) {
        const expected = `a return of process ${process}, whose call on line ${open.event.line} is still open`;
        throw malformed(file, line, expected);
      }
      client.open = { event, input: share(value), index: operations.push(undefined) - 1, calledAt: position };
      continue;
    }
    if (!open) throw malformed(file, line, `a call of process ${process} before its ${type}`);
    client.open = undefined;
    const call = open.event;
    if (call.action !== action) {
      throw malformed(
        file,
        line,
        `the ${type} of ${call.action}, which process ${process} called on line ${call.line}`,
      );
    }
    operations[open.index] = completedOperation(open, position, completionOf(event, share(value, open.input)));
  }
  for (const { open } of processes.values()) {
    if (open) operations[open.index] = openOperation(open.event, open.index, open.calledAt);
  }
  return { operations: operations as Operation[] };
}

/** The error for a syntax or structure error in an input file. */
export function malformed(file: string, line: number, expected: string, found?: string): HarnessError {
  const shown = found === undefined ? '' : `, found ${JSON.stringify(truncate(found, 80))}`;
  return new HarnessError({
    code: 'bad-input',
    message: `${file}:${line}: expected ${expected}${shown}.`,
    hint: 'Correct the line, or set the format with --format.',
  });
}

/** The error for a well-formed file whose records are not Jepsen operations. */
export const unsupportedRecords = (file: string, line: number, fields: readonly string[]): HarnessError =>
  new HarnessError({
    code: 'bad-input',
    message: `${file}:${line}: records with the fields ${fields.slice(0, 8).join(', ').slice(0, 200)} are not a supported history format.`,
    hint: 'Convert them to Jepsen operations, in time order: {"process": 0, "type": "invoke", "f": "write", "value": 1} for each call, and the same with the type "ok", "fail" or "info" for its result.',
  });

/** The most values in one operation. This rejects a huge vector in about a second, before it fills the heap. */
export const maxValues = 10_000_000;

export const operationTooLarge = (file: string, line: number): HarnessError =>
  new HarnessError({
    code: 'bad-input',
    message: `${file}:${line}: this operation has more than ${formatCount(maxValues)} values.`,
    hint: 'Split the history by key, or remove the operation.',
  });
