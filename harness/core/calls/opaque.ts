/**
 * Connections whose content cannot be read. An exchange is what the caller sends until the callee sends something. No
 * bytes are recorded, because any of them could be a password.
 */
import { bigEndian, type Parser } from './bytes.ts';
import type { Exchange, Exchanges, Parsers } from './protocol.ts';

export interface Turns {
  request(): void;
  reply(): void;
  isWaiting(): boolean;
}

/** The label has no number, which would depend on the age of a pooled connection. A point's `occurrence` numbers them. */
export function createTurns(exchanges: Exchanges, label: string): Turns {
  let count = 0;
  let waiting: Exchange | undefined;
  return {
    request() {
      waiting ??= exchanges.open(label, `exchange ${++count} of this connection`);
    },
    reply() {
      exchanges.end(waiting, { text: 'answered' });
      waiting = undefined;
    },
    isWaiting: () => waiting !== undefined,
  };
}

const records = { changeCipher: 20, handshake: 22, data: 23, last: 24 };

/** Reads the record headers of TLS, so that its handshake is not taken for calls. */
export function tls(exchanges: Exchanges): Parsers {
  const turns = createTurns(exchanges, 'TLS exchange');
  let previous = 0;
  let isEstablished = false;
  const onRequest = (type: number): void => {
    if (type === records.data && isEstablished) turns.request();
    // The caller's Finished message follows ChangeCipherSpec in TLS 1.2, and is its first data record in TLS 1.3.
    isEstablished ||= type === records.data || (type === records.handshake && previous === records.changeCipher);
    previous = type;
  };
  return { requests: readRecords(onRequest), replies: readRecords((type) => type === records.data && turns.reply()) };
}

function* readRecords(onRecord: (type: number) => unknown): Parser {
  for (;;) {
    const header = yield 5;
    const type = header.charCodeAt(0);
    if (type < records.changeCipher || type > records.last) return;
    onRecord(type);
    yield bigEndian(header, 3, 2);
  }
}
