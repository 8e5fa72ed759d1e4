/**
 * Sends a Maelstrom request and turns the response into a completion.
 *
 * A response that violates the protocol, such as a `read_ok` without a value, says nothing about the program's consistency.
 * It aborts the run with an error that shows the response.
 *
 * Source: doc/protocol.md of jepsen-io/maelstrom, whose error table says which codes are definite.
 */

import { truncate } from '../../harness/core/measure/format.ts';
import type { Connection, Reply } from '../../harness/core/model/target.ts';
import type { Completion, ErrorKind, Json, JsonObject, Nanos, NodeId } from '../../harness/core/model/types.ts';
import { defined } from '../../harness/core/util/defined.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';

/** The definite errors: the operation did not happen and never will. Any other code, or a missing one, is indefinite. */
const definiteErrors: Readonly<Record<number, { readonly name: string; readonly kind?: ErrorKind }>> = {
  1: { name: 'node-not-found' },
  10: { name: 'not-supported', kind: 'unsupported' },
  11: { name: 'temporarily-unavailable' },
  12: { name: 'malformed-request', kind: 'bad-request' },
  14: { name: 'abort' },
  20: { name: 'key-does-not-exist' },
  21: { name: 'key-already-exists' },
  22: { name: 'precondition-failed' },
  30: { name: 'txn-conflict' },
};

export const errorCodes = { keyDoesNotExist: 20, preconditionFailed: 22 } as const;

/** How long a client waits for a response, as in Maelstrom (`default-timeout`). */
export const defaultTimeout: Nanos = 5_000_000_000;

export interface Rpc {
  readonly connection: Connection;
  readonly node: NodeId;
  readonly body: JsonObject & { readonly type: string };
  /** Extracts the output from a response of the right type. Returns undefined if the response is malformed. */
  parse(body: JsonObject): Json | undefined;
  /** Overrides the completion for an error code. */
  onError?(code: number): Completion | undefined;
  /** Default: `defaultTimeout`. */
  readonly timeout?: Nanos;
}

export function call(rpc: Rpc, done: (completion: Completion) => void): void {
  const { connection, node, body, timeout = defaultTimeout } = rpc;
  connection.request(node, body, timeout, (reply) => done(completionOf(rpc, reply)));
}

/** @throws HarnessError if the response violates the protocol */
function completionOf({ node, body, parse, onError }: Rpc, reply: Reply): Completion {
  if (reply.kind === 'refused') return { type: 'fail', error: reply.reason };
  if (reply.kind === 'lost') return { type: 'info', error: reply.reason };
  const response = reply.body as JsonObject;
  const { type, code } = response;
  if (type === 'error') return (typeof code === 'number' ? onError?.(code) : undefined) ?? errorOf(response);
  if (type !== `${body.type}_ok`) throw malformed(node, body.type, response, `expected the type \`${body.type}_ok\``);
  const output = parse(response);
  if (output === undefined)
    throw malformed(node, body.type, response, 'a required field is missing or has the wrong type');
  return { type: 'ok', output };
}

function errorOf({ code, text }: JsonObject): Completion {
  const detail = typeof text === 'string' && text !== '' ? `: ${text}` : '';
  if (typeof code !== 'number') return { type: 'info', error: `error without a numeric code${detail}` };
  const definite = definiteErrors[code];
  if (definite === undefined) return { type: 'info', error: `error ${code}${detail}` };
  return { type: 'fail', error: `${definite.name}${detail}`, ...defined({ kind: definite.kind }) };
}

function malformed(node: NodeId, type: string, response: JsonObject, problem: string): HarnessError {
  const text = JSON.stringify(response);
  return new HarnessError({
    code: 'bad-input',
    message: `${node} sent an invalid response to \`${type}\` (${problem}): ${truncate(text, 200)}`,
    hint: "Maelstrom's doc/workloads.md lists the responses that each workload expects.",
  });
}
