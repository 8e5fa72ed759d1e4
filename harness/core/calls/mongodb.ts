/** MongoDB's wire protocol. A call is a command. Logins, monitoring and replication are not calls. */
import { deserialize, EJSON } from 'bson';
import { isSecretName, masked, mentionsSecret } from '../secrets/classify.ts';
import { type Bytes, bufferOf, littleEndian, type Parser, readLong, textOf } from './bytes.ts';
import { type DecodedReply, type Exchange, type Exchanges, labelWith, type Parsers } from './protocol.ts';

type Document = Record<string, unknown>;

const opcodes = { reply: 1, query: 2004, compressed: 2012, message: 2013 };
const flags = { checksum: 1, moreToCome: 2 };
const headerSize = 16;
const maxMessage = 2 ** 26;
/** More items of a list would not fit into an excerpt. */
const maxShown = 50;

const isHeader = (bytes: Bytes): boolean =>
  Object.values(opcodes).includes(littleEndian(bytes, 12, 4)) &&
  littleEndian(bytes, 0, 4) > headerSize &&
  littleEndian(bytes, 0, 4) < maxMessage;

/** Whether the bytes begin with the header of a message that answers no other. */
export const isMongoRequest = (bytes: Bytes): boolean =>
  bytes.length >= headerSize && littleEndian(bytes, 8, 4) === 0 && isHeader(bytes);

const notCalls =
  /^(hello|isMaster|ping|buildInfo|sasl\w+|authenticate|getnonce|logout|connectionStatus|serverStatus|getParameter|getLog|whatsmyuri|(start|refresh|end)Sessions?|killCursors|replSet\w+)$/i;
/** What drivers and servers add to every message. */
const envelope = /^(\$\w+|lsid|txnNumber|apiVersion|maxTimeMS|ok|operationTime|opTime|electionId|recoveryToken)$/;

interface Pending {
  readonly exchange: Exchange;
  /** The collection is named after a secret. Which of its fields that is cannot be told, so all are masked. */
  readonly hasSecret: boolean;
}

export function mongodb(exchanges: Exchanges): Parsers {
  const pending = new Map<number, Pending>();
  const onRequest = (header: Bytes, body: Bytes): void => {
    const [id, opcode] = [littleEndian(header, 4, 4), littleEndian(header, 12, 4)];
    if (opcode !== opcodes.message) {
      // Drivers still use OP_QUERY for their handshake.
      if (opcode === opcodes.query && /^.{4}[^\0]*\.\$cmd\0.{13}(hello|isMaster|sasl)/is.test(body)) return;
      const exchange = exchanges.open('exchange', 'a compressed or legacy command', 'tcp');
      return void pending.set(id, { exchange, hasSecret: true });
    }
    const command = documentOf(header, body);
    const [name = 'command'] = Object.keys(command);
    const target = [command[name], command.collection].find((value) => typeof value === 'string') ?? '';
    if (notCalls.test(name) || command.$db === 'local') return;
    const hasSecret = mentionsSecret(target) || /^sessions?$/i.test(target);
    const label = labelWith(labelWith(/^\w{1,40}$/.test(name) ? name : 'command', target), outputStageOf(command));
    const { [name]: _, ...rest } = command;
    const request = `${name} ${target && `${target} `}${hasSecret ? masked : show(rest)}`;
    if (littleEndian(body, 0, 4) & flags.moreToCome) exchanges.send(label, request);
    else pending.set(id, { exchange: exchanges.open(label, request), hasSecret });
  };
  const onReply = (header: Bytes, body: Bytes): void => {
    const id = littleEndian(header, 8, 4);
    const { exchange, hasSecret = true } = pending.get(id) ?? {};
    pending.delete(id);
    if (exchange === undefined) return;
    const isReadable = littleEndian(header, 12, 4) === opcodes.message;
    exchanges.end(exchange, isReadable ? replyOf(documentOf(header, body), hasSecret) : { text: 'answered' });
  };
  return { requests: readMessages(exchanges, onRequest), replies: readMessages(exchanges, onReply) };
}

function* readMessages(exchanges: Exchanges, onMessage: (header: Bytes, body: Bytes) => void): Parser {
  while (!exchanges.isFull()) {
    const header = yield headerSize;
    if (!isHeader(header)) return;
    onMessage(header, yield* readLong(littleEndian(header, 0, 4) - headerSize));
  }
}

/** The body of an OP_MSG, with the start of its document sequences as fields. */
function documentOf(header: Bytes, body: Bytes): Document {
  const end = littleEndian(header, 0, 4) - headerSize - (littleEndian(body, 0, 4) & flags.checksum ? 4 : 0);
  const documentAt = (at: number): Bytes => body.slice(at, at + Math.max(5, littleEndian(body, at, 4)));
  let main: Document = {};
  const sequences = new Map<string, Document[]>();
  for (let at = 4; at + 1 < Math.min(end, body.length); at += 1 + documentAt(at + 1).length) {
    if (body[at] === '\0') main = parse(documentAt(at + 1));
    else {
      const section = documentAt(at + 1);
      const [name = ''] = section.slice(4).split('\0', 1);
      const documents: Document[] = [];
      for (let next = 5 + name.length; next < section.length && documents.length < maxShown;) {
        const bytes = documentAt(at + 1 + next);
        documents.push(parse(bytes));
        next += bytes.length;
      }
      sequences.set(name, documents);
    }
    if (sequences.size > maxShown) break;
  }
  const [first = ['', '']] = Object.entries(main);
  return { ...Object.fromEntries([first, ...sequences]), ...main };
}

function parse(bytes: Bytes): Document {
  try {
    return deserialize(bufferOf(bytes), { bsonRegExp: true, validation: { utf8: false } });
  } catch {
    // It is too long to be kept. The first field names the command and its collection.
    const [, name, value = ''] = /^.{5}(\w+)\0(?:.{4}([^\0]+)\0)?/s.exec(bytes) ?? [];
    const isString = bytes[4] === '\x02';
    return { ...(name && { [name]: isString ? textOf(value) : 1 }), bytes: littleEndian(bytes, 0, 4) };
  }
}

const fieldsOf = (value: unknown): Document => (typeof value === 'object' && value !== null ? (value as Document) : {});

/** `$out` or `$merge`, if an aggregation writes its result. */
function outputStageOf({ pipeline }: Document): string {
  const stage = fieldsOf(Array.isArray(pipeline) && pipeline.at(-1));
  return ['$out', '$merge'].find((name) => name in stage) ?? '';
}

function show(document: Document): string {
  const shorten = (name: string, value: unknown): unknown => {
    if (isSecretName(name, 'field')) return masked;
    return Array.isArray(value) ? value.slice(0, maxShown) : value;
  };
  try {
    return EJSON.stringify(
      Object.fromEntries(Object.entries(document).filter(([name]) => !envelope.test(name))),
      shorten,
    );
  } catch {
    return '<nested too deeply>';
  }
}

function replyOf(reply: Document, hasSecret: boolean): DecodedReply {
  const { ok, n, cursor, lastErrorObject, writeErrors, writeConcernError } = reply;
  const error = ok === 0 ? reply : Array.isArray(writeErrors) ? writeErrors[0] : writeConcernError;
  if (error !== undefined) {
    const { code, errmsg } = fieldsOf(error);
    const text = [code, errmsg].filter((part) => typeof part !== 'object').join(': ');
    // The message may quote the document's values.
    return { text: hasSecret ? text.replace(/["'{].*/s, masked) : text, isError: true };
  }
  const { firstBatch, nextBatch: batch = firstBatch } = fieldsOf(cursor);
  // The cursor of a `bulkWrite` lists only what failed.
  const isQuery = Array.isArray(batch) && !('nInserted' in reply);
  const isEmpty = isQuery ? batch.length === 0 : (n ?? fieldsOf(lastErrorObject).n) === 0;
  return { text: hasSecret ? masked : show(isQuery ? { documents: batch } : reply).replace(/^\{\}$/, 'ok'), isEmpty };
}
