/** The protocol of MySQL and MariaDB. A call is a query or the execution of a prepared statement. */
import { type Bytes, bufferOf, littleEndian, type Parser, showBytes, textOf } from './bytes.ts';
import { type Exchange, type Exchanges, maxPending, type Parsers, remember } from './protocol.ts';
import {
  addRow,
  emptyResult,
  openStatement,
  parseStatement,
  replyOf,
  type SqlResult,
  type Statement,
  unknownStatement,
} from './sql.ts';

const commands = { quit: 1, query: 3, prepare: 0x16, execute: 0x17, longData: 0x18, close: 0x19, bulk: 0xfa };
const capabilities = { compress: 0x20, tls: 0x800, zstd: 1 << 26, queryAttributes: 1 << 27 };
const statuses = { moreResults: 0x08, cursor: 0x40 };
const markers = { ok: 0, localFile: 0xfb, end: 0xfe, error: 0xff };
/** MariaDB's ID for the statement that was prepared last. */
const lastPrepared = 0xffffffff;

interface Packet {
  readonly sequence: number;
  /** The number of the packet after this one, which may have had several parts. */
  readonly next: number;
  readonly length: number;
  readonly body: Bytes;
  readonly marker: number;
}

interface Prepared {
  readonly statement: Statement;
  parameters: number;
  /** Sent with the first execution only. */
  types: readonly number[];
}

interface Pending {
  readonly command: number;
  /** The number of the reply's first packet. */
  readonly sequence: number;
  readonly prepared?: Prepared;
  readonly exchange?: Exchange | undefined;
}

interface Session {
  readonly exchanges: Exchanges;
  readonly pending: Pending[];
  readonly statements: Map<number, Prepared>;
}

export const isMysqlGreeting = (bytes: Bytes): boolean => /^..\0\0\n\d+\./s.test(bytes);

/** @param greeting The server's first packet. Empty if the connection was joined midway. */
export function mysql(exchanges: Exchanges, greeting: Bytes): Parsers {
  const session: Session = { exchanges, pending: [], statements: new Map() };
  return { requests: requests(session, greeting), replies: replies(session) };
}

function* packet(): Parser<Packet> {
  const header = yield 4;
  const length = littleEndian(header, 0, 3);
  const body = yield length;
  const sequence = header.charCodeAt(3);
  let next = sequence + 1;
  for (let part = length; part === 0xffffff; next++) {
    part = littleEndian(yield 4, 0, 3);
    yield part;
  }
  return { sequence, next, length, body, marker: body.charCodeAt(0) };
}

function* requests({ exchanges, pending, statements }: Session, greeting: Bytes): Parser {
  let hasAttributes = false;
  if (greeting !== '') {
    const at = greeting.indexOf('\0', 5) + 14;
    const offered = littleEndian(greeting, at, 2) + littleEndian(greeting, at + 5, 2) * 0x10000;
    const agreed = offered & littleEndian((yield* packet()).body, 0, 4);
    if (agreed & (capabilities.tls | capabilities.compress | capabilities.zstd)) return;
    hasAttributes = (agreed & capabilities.queryAttributes) !== 0;
  }
  while (pending.length < maxPending) {
    const { sequence: number, next: sequence, body, marker: command } = yield* packet();
    // Only the first packet of a command has the number 0. The others carry passwords or files.
    if (number !== 0) continue;
    if (command === commands.query || command === commands.prepare) {
      const fields = createFields(body, 1);
      // A client may send attributes although the handshake was missed. No statement begins with a zero byte.
      if (command === commands.query && (hasAttributes || body[1] === '\0')) skipAttributes(fields);
      const prepared = { statement: parseStatement(textOf(fields.rest()), 'mysql'), parameters: 0, types: [] };
      if (command === commands.prepare) statements.set(lastPrepared, prepared);
      const exchange = command === commands.query ? openStatement(exchanges, prepared.statement) : undefined;
      pending.push({ sequence, command, prepared, exchange });
    } else if (command === commands.execute || command === commands.bulk) {
      const prepared = statements.get(littleEndian(body, 1, 4)) ?? {
        statement: unknownStatement,
        parameters: 0,
        types: [],
      };
      const fields = createFields(body, 10);
      const hasValues = command === commands.execute && prepared.parameters > 0;
      const count = hasValues && hasAttributes ? fields.length() : prepared.parameters;
      const values = hasValues ? parametersOf(fields, count, prepared, hasAttributes) : [];
      pending.push({ sequence, command, prepared, exchange: openStatement(exchanges, prepared.statement, values) });
    } else if (command === commands.close) statements.delete(littleEndian(body, 1, 4));
    else if (command !== commands.quit && command !== commands.longData) pending.push({ sequence, command });
  }
}

function* replies({ exchanges, pending, statements }: Session): Parser {
  for (;;) {
    let first = yield* packet();
    // The packet numbers skip the rest of the login, and the parts of a reply that are not read here.
    if (first.sequence !== pending[0]?.sequence) continue;
    const { command, prepared, exchange } = pending.shift() as Pending;
    if (prepared === undefined) continue;
    if (command === commands.prepare) {
      if (first.marker !== markers.ok) continue;
      prepared.parameters = littleEndian(first.body, 7, 2);
      remember(statements, littleEndian(first.body, 1, 4), prepared);
      continue;
    }
    const result = emptyResult();
    while ((yield* readResult(first, result, command === commands.query)) & statuses.moreResults)
      first = yield* packet();
    // The server reports 0 rows for statements such as COMMIT too.
    if (result.status === 'OK' && !/^(INSERT|REPLACE|UPDATE|DELETE)/.test(exchange?.label ?? ''))
      result.rows ||= undefined;
    if (result.rows !== undefined)
      result.status = `${result.status}, ${result.rows} ${result.rows === 1 ? 'row' : 'rows'}`;
    exchanges.end(exchange, replyOf(result, prepared.statement));
  }
}

/** Reads one result and returns the server's status flags. Only rows in the text format are shown. */
function* readResult(first: Packet, result: SqlResult, isText: boolean): Parser<number> {
  let last = first.marker === markers.localFile ? yield* packet() : first;
  if (last.marker !== markers.ok && last.marker !== markers.error) {
    const header = createFields(last.body, 0);
    const columns: string[] = [];
    const count = header.length();
    // MariaDB omits the columns if the client has them already.
    for (let left = header.rest() === '\0' ? 0 : count; left > 0; left--) {
      const fields = createFields((yield* packet()).body, 0);
      const [, , , , name = ''] = Array.from({ length: 5 }, fields.string);
      if (isText && columns.length < 100) columns.push(textOf(name));
    }
    result.rows ??= 0;
    result.status = 'SELECT';
    last = yield* packet();
    // Older clients get a 5-byte end marker after the columns too.
    const isSeparator = last.marker === markers.end && last.length === 5;
    if (isSeparator && !(littleEndian(last.body, 3, 2) & statuses.cursor)) last = yield* packet();
    while (last.marker !== markers.error && !(last.marker === markers.end && last.length < 0xffffff)) {
      const fields = createFields(last.body, 0);
      addRow(result, columns, () => columns.map(() => (fields.skipNull() ? 'NULL' : showValue(fields.string()))));
      last = yield* packet();
    }
  }
  if (last.marker === markers.error) {
    result.error = `ERROR ${littleEndian(last.body, 1, 2)}: ${textOf(last.body.slice(last.body[3] === '#' ? 9 : 3))}`;
    return 0;
  }
  if (last.marker === markers.end && last.length === 5) return littleEndian(last.body, 3, 2);
  const fields = createFields(last.body, 1);
  result.rows = (result.rows ?? 0) + fields.length();
  result.status ||= 'OK';
  fields.length();
  return littleEndian(fields.take(2), 0, 2);
}

type Fields = ReturnType<typeof createFields>;

function createFields(body: Bytes, start: number) {
  let at = start;
  const take = (size: number): Bytes => {
    at += size;
    return body.slice(at - size, at);
  };
  const length = (): number => {
    const first = littleEndian(take(1), 0, 1);
    const size = first === 0xfc ? 2 : first === 0xfd ? 3 : first === 0xfe ? 8 : 0;
    return size === 0 ? first : littleEndian(take(size), 0, size);
  };
  const skipNull = (): boolean => body[at] === '\xfb' && take(1) !== '';
  return { take, length, skipNull, string: () => take(length()), rest: () => body.slice(at) };
}

const showValue = (bytes: Bytes): string => showBytes(bytes.slice(0, 300), "'");

function skipAttributes(fields: Fields): void {
  const count = fields.length();
  fields.length();
  if (count > 0) parametersOf(fields, count, { types: [] }, true);
}

/** The sizes of the numeric types, by type code. All other values follow their length. */
const sizes: Readonly<Record<number, number>> = { 1: 1, 2: 2, 3: 4, 4: 4, 5: 8, 8: 8, 9: 4, 13: 2 };
const types = { float: 4, double: 5, unsigned: 0x8000 };

function parametersOf(fields: Fields, count: number, known: Pick<Prepared, 'types'>, hasNames: boolean): string[] {
  if (count > 1000) return [];
  const nulls = fields.take(Math.ceil(count / 8));
  if (fields.take(1) === '\x01') {
    known.types = Array.from({ length: count }, () => {
      const type = littleEndian(fields.take(2), 0, 2);
      if (hasNames) fields.string();
      return type;
    });
  }
  return known.types.map((type, index) => {
    if (nulls.charCodeAt(index >> 3) & (1 << (index & 7))) return 'NULL';
    const size = sizes[type & 0xff];
    if (size === undefined) return showValue(fields.string());
    const buffer = bufferOf(fields.take(size).padEnd(8, '\0'));
    if (type === types.float) return String(buffer.readFloatLE());
    if (type === types.double) return String(buffer.readDoubleLE());
    const value = buffer.readBigUInt64LE();
    return String(type & types.unsigned ? value : BigInt.asIntN(size * 8, value));
  });
}
