/**
 * Matches client requests with their responses. Each request gets a message ID and ends exactly once: with a response, a
 * timeout, or the death of the node.
 *
 * Any node may send the response. In Maelstrom's protocol only `in_reply_to` identifies the request, and nodes forward
 * requests to each other.
 */
import { withPlainDigits } from '../../core/history/exact-json.ts';
import type { Reply } from '../../core/model/target.ts';
import type { JsonObject, Nanos, NodeId } from '../../core/model/types.ts';
import type { Machine } from './machine.ts';
import type { TimerQueue } from './timer-queue.ts';

export interface Rpc {
  /** Calls `done` exactly once, unless `close` is called first. */
  request(client: string, machine: Machine, body: JsonObject, timeout: Nanos, done: (reply: Reply) => void): void;
  /** Sends a request with no delay and no timeout, even if the node is not up yet. For `init` and setup requests. */
  requestAsHarness(machine: Machine, body: JsonObject): Promise<JsonObject>;
  /** Handles a message that a node addressed to a client. */
  respond(client: string, body: JsonObject): void;
  /** Ends all requests that the node has received as indefinite, and returns how many there were. */
  reset(node: NodeId): number;
  close(): void;
}

interface Request {
  readonly node: NodeId;
  delivered: boolean;
  settle(reply: Reply): void;
}

const harness = 'c0';

/**
 * @param delay draws the one-way delay between a client and a node
 * @param guard runs a client's callback and handles its errors
 */
export function createRpc(timers: TimerQueue, delay: () => Nanos, guard: (action: () => void) => void): Rpc {
  const open = new Map<number, Request>();
  const harnessRequests = new Map<number, (body: JsonObject) => void>();
  let lastId = 0;
  let closed = false;
  const later = (by: Nanos, action: () => void): void => timers.at(timers.now + by, action, undefined);

  return {
    request(client, machine, body, timeout, done) {
      const id = ++lastId;
      const request: Request = {
        node: machine.id,
        delivered: false,
        settle(reply) {
          if (closed || !open.delete(id)) return;
          guard(() => done(reply));
        },
      };
      open.set(id, request);
      const replyWith = (reply: Reply): void => later(delay(), () => request.settle(reply));
      later(timeout, () => request.settle({ kind: 'lost', reason: 'timeout' }));
      later(delay(), () => {
        if (!open.has(id)) return;
        if (!machine.up()) replyWith({ kind: 'refused', reason: `${machine.id} is down` });
        else if (machine.deliver(client, { ...body, msg_id: id })) request.delivered = true;
        else replyWith({ kind: 'lost', reason: 'its pipe is broken' });
      });
    },
    requestAsHarness: (machine, body) =>
      new Promise((resolve) => {
        const id = ++lastId;
        harnessRequests.set(id, resolve);
        machine.deliver(harness, { ...body, msg_id: id });
      }),
    respond(client, body) {
      const id = body.in_reply_to;
      if (typeof id !== 'number') return;
      if (client === harness) {
        harnessRequests.get(id)?.(body);
        harnessRequests.delete(id);
        return;
      }
      const request = open.get(id);
      if (request !== undefined) later(delay(), () => request.settle({ kind: 'answer', body: withPlainDigits(body) }));
    },
    reset(node) {
      const lost = [...open.values()].filter((request) => request.node === node && request.delivered);
      for (const request of lost) request.settle({ kind: 'lost', reason: 'reset' });
      return lost.length;
    },
    close() {
      closed = true;
      open.clear();
      harnessRequests.clear();
    },
  };
}
