/**
 * The clients of the target `consensus`: one operation, carried to whichever node leads.
 *
 * This client tries again, which clients here otherwise never do. That is the session
 * contract. Each client has a session, each change a number in it, and the state machine performs a number once; so a
 * change may be sent to the next node after a time-out, and a read has no effect to repeat. What is never done is to
 * call a change failed after an attempt whose fate is unknown: that is `info`.
 */
import type { Client, ClientFactory, Connection } from '../../../harness/core/model/target.ts';
import type { Invocation, Json } from '../../../harness/core/model/types.ts';
import { followLeader, type Heard, sessionOf } from '../parts/clients.ts';
import type { Answer, Request } from './messages.ts';
import { type Settings, settingsOf } from './settings.ts';

/** `read`, `write` and `cas` on registers; null where nothing was written. */
export const registerClient: ClientFactory = (connection, variant) =>
  createClient(connection, settingsOf(variant), (value) => value);

/** `append` and `read` on lists; empty where nothing was appended. */
export const appendClient: ClientFactory = (connection, variant) =>
  createClient(connection, settingsOf(variant), (value) => value ?? []);

function createClient(connection: Connection, settings: Settings, seen: (value: Json) => Json): Client {
  const session = sessionOf(connection);
  let seq = 0;
  /** Behind which entry the session begins, where it was told that others were forgotten. */
  let begun: number | undefined;
  return {
    invoke(invocation, done) {
      const { action, node = connection.node } = invocation;
      const asked = requestOf(invocation, session, action === 'read' ? 0 : ++seq);
      const request = begun === undefined || action === 'read' ? asked : { ...asked, begun };
      const { operationTimeout, attemptTimeout, retryPause } = settings;
      const harmless = action === 'read';
      const hear = (body: Json): Heard => {
        const answer = body as Answer;
        if (answer.ok || answer.error !== 'expired-session') return heard(answer, request);
        begun = answer.index;
        return { kind: 'refused', because: 'the session has expired', instead: { ...asked, begun } };
      };
      // No spread: this is made for every operation.
      const options = { operationTimeout, attemptTimeout, retryPause, harmless, hear };
      followLeader(connection, request, node, options, (completion) => {
        if (action !== 'read' || completion.type !== 'ok') done(completion);
        else done({ type: 'ok', output: seen(completion.output) });
      });
    },
    close() {},
  };
}

function requestOf({ action, input, key = '' }: Invocation, session: string, seq: number): Request {
  switch (action) {
    case 'read':
      return { op: 'read', key };
    case 'write':
    case 'append':
      return { op: action, key, value: input, session, seq };
    case 'cas': {
      const [expected = null, value = null] = input as readonly Json[];
      return { op: 'cas', key, expected, value, session, seq };
    }
    default:
      throw new Error(`consensus has no operation ${action}`);
  }
}

function heard(answer: Answer, { op }: Request): Heard {
  if (answer.ok) {
    const failed = answer.value === false && op === 'cas';
    return {
      kind: 'done',
      completion: failed ? { type: 'fail', error: 'precondition' } : { type: 'ok', output: answer.value },
    };
  }
  switch (answer.error) {
    case 'not-leader':
      return { kind: 'elsewhere', leader: answer.leader };
    case 'lost-leadership':
      return { kind: 'uncertain', because: 'lost its leadership' };
    case 'stale-session':
      // Its session has gone on: only a bug of ours sends an old number again.
      return { kind: 'over', because: 'session has gone on' };
    default:
      return { kind: 'busy' };
  }
}
