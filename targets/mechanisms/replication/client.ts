/**
 * A client of the replicas: writes go to whoever is primary, reads to the node that it is bound to. It remembers the newest position
 * that it has seen, and no replica that is behind that answers it.
 */
import type { ClientFactory } from '../../../harness/core/model/target.ts';
import type { Invocation, Json, NodeId } from '../../../harness/core/model/types.ts';
import { followLeader, type Heard, sessionOf } from '../parts/clients.ts';
import type { Answer, Request } from './messages.ts';
import { settingsOf } from './settings.ts';

/** @param seen what a row means to the workload */
const clientOf =
  (seen: (row: Json) => Json): ClientFactory =>
  (connection, variant) => {
    const { reads, leaseMs } = settingsOf(variant);
    const session = sessionOf(connection);
    let number = 0;
    let newest = 0;
    let primary: NodeId | null = null;
    const requestOf = ({ action, input, key = '' }: Invocation): Request =>
      action === 'read'
        ? { action, key, seen: newest }
        : { action: action === 'append' ? 'append' : 'write', key, value: input, session, number: ++number };
    return {
      invoke(invocation, done) {
        const request = requestOf(invocation);
        const isRead = request.action === 'read';
        // Where one node is asked for what it has, no other can answer.
        const isBound = isRead && invocation.node !== undefined;
        const options = {
          operationTimeout: 4 * leaseMs * 1e6,
          attemptTimeout: 2 * leaseMs * 1e6,
          retryPause: 20_000_000,
          harmless: isRead,
          hear(body: Json, by: NodeId): Heard {
            const answer = body as Answer;
            if (answer.ok) newest = Math.max(newest, answer.position);
            else if ('primary' in answer) primary = answer.primary;
            // A lost append is told with the primary that acknowledged it.
            return heard(answer, isBound, isRead ? seen : () => (request.action === 'append' ? { by } : null));
          },
        };
        const near = invocation.node ?? connection.node;
        const first = isBound || (isRead && reads === 'near') ? near : (primary ?? near);
        followLeader(connection, request, first, options, done);
      },
      close() {},
    };
  };

function heard(answer: Answer, isBound: boolean, seen: (row: Json) => Json): Heard {
  if (answer.ok) return { kind: 'done', completion: { type: 'ok', output: seen(answer.value) } };
  switch (answer.error) {
    case 'busy':
      return { kind: 'busy' };
    case 'deposed':
      return { kind: 'uncertain', because: 'the primary was deposed' };
    case 'outdated':
      return { kind: 'over', because: 'this client has gone on' };
    default:
      return isBound ? { kind: 'busy' } : { kind: 'elsewhere', leader: answer.primary };
  }
}

export const registerClient = clientOf((row) => row);
export const appendClient = clientOf((row) => row ?? []);
