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

/**
 * TLS 1.3 sends its own messages as data records, so only their place and size tell them apart. These are the sizes of
 * their bodies, without the message header (4 bytes), the content type (1) and the authentication tag (16).
 */
const bodyOf = (recordSize: number): number => recordSize - 21;
/** A SHA-256 or SHA-384 hash. */
const isFinished = (size: number): boolean => [32, 48].includes(bodyOf(size));
/** An algorithm, a length, and a signature by Ed25519, P-256, P-384 or RSA. */
const isCertificateVerify = (size: number): boolean =>
  [64, 69, 70, 71, 72, 101, 102, 103, 104, 256, 384, 512].includes(bodyOf(size) - 4);
/** As OpenSSL writes it: 21 bytes of fields, and at least two cipher blocks. */
const isTicket = (size: number): boolean => bodyOf(size) >= 21 + 32 && (bodyOf(size) - 21) % 16 === 0;
const alertRecordSize = 19;

/** Reads the record headers of TLS, so that its handshake, session tickets and closing alert are not taken for calls. */
export function tls(exchanges: Exchanges): Parsers {
  const turns = createTurns(exchanges, 'TLS exchange');
  let previous = 0;
  let stage: 'hello' | 'certificate' | 'established' = 'hello';
  let ticketsLeft = 0;
  const onRequest = (type: number, size: number): void => {
    // In TLS 1.2, the caller's Finished message follows ChangeCipherSpec. So does a second ClientHello, which is longer.
    if (type === records.handshake && previous === records.changeCipher && size <= 100) stage = 'established';
    previous = type;
    if (type !== records.data || size === alertRecordSize) return;
    if (stage === 'hello') ticketsLeft = 2;
    if (stage !== 'established' && isFinished(size)) stage = 'established';
    else if (stage === 'hello') stage = 'certificate';
    else if (stage === 'established' || !isCertificateVerify(size)) {
      stage = 'established';
      turns.request();
    }
  };
  const onReply = (type: number, size: number): void => {
    if (type !== records.data || (ticketsLeft-- > 0 && isTicket(size))) return;
    ticketsLeft = 0;
    turns.reply();
  };
  return { requests: readRecords(onRequest), replies: readRecords(onReply) };
}

function* readRecords(onRecord: (type: number, size: number) => void): Parser {
  for (;;) {
    const header = yield 5;
    const [type, size] = [header.charCodeAt(0), bigEndian(header, 3, 2)];
    if (type < records.changeCipher || type > records.last) return;
    onRecord(type, size);
    yield size;
  }
}
