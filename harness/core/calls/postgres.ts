/** PostgreSQL's protocol, version 3. A call is a simple query or the execution of a prepared statement. */
import { type Bytes, bigEndian, type Cursor, cursorOf, type Parser, textOf } from './bytes.ts';
import { showValue } from './postgres-values.ts';
import { type Exchange, type Exchanges, maxPending, type Parsers, remember } from './protocol.ts';
import {
  addRow,
  emptyResult,
  openStatement,
  parseStatement,
  replyOf,
  type Statement,
  unknownStatement,
} from './sql.ts';

interface Prepared {
  readonly statement: Statement;
  /** Known once the client has asked for a description. */
  columns: readonly string[];
  /** The OIDs of their types. The client may state those of the parameters, or ask for them. */
  types: { parameters: readonly number[]; columns: readonly number[] };
}

/** A message that awaits its response. `sync` and `query` end with ReadyForQuery. */
interface Pending {
  readonly kind: 'query' | 'execute' | 'describe' | 'sync';
  readonly prepared: Prepared;
  readonly exchange?: Exchange | undefined;
  /** Of the result's columns. */
  readonly formats?: readonly number[];
}

interface Portal extends Pick<Pending, 'prepared'> {
  readonly parameters: readonly string[];
  readonly formats: readonly number[];
}

const maxMessage = 2 ** 30;
const maxParsed = 64;
const preparedOf = (statement: Statement, parameters: readonly number[] = []): Prepared => ({
  statement,
  columns: [],
  types: { parameters, columns: [] },
});
const unknown = (): Prepared => preparedOf(unknownStatement);

export function postgres(exchanges: Exchanges, isMidway: boolean): Parsers {
  const pending: Pending[] = [];
  return { requests: requests(exchanges, pending, isMidway), replies: replies(exchanges, pending) };
}

function* requests(exchanges: Exchanges, pending: Pending[], isMidway: boolean): Parser {
  const sync: Pending = { kind: 'sync', prepared: unknown() };
  if (!isMidway) {
    const startup = yield Math.max(0, bigEndian(yield 4, 0, 4) - 4);
    // After a request for encryption, the connection starts again, with TLS or without.
    if (bigEndian(startup, 0, 2) !== 3) return;
    pending.push(sync);
  }
  const statements = new Map<Bytes, Prepared>();
  const portals = new Map<Bytes, Portal>();
  /** Drivers send the same few statements again and again, and parsing them is most of the cost of decoding. */
  const parsed = new Map<Bytes, Statement>();
  const prepare = (sql: Bytes, types?: readonly number[]): Prepared => {
    const statement = parsed.get(sql) ?? parseStatement(textOf(sql), 'postgres');
    if (parsed.size < maxParsed) parsed.set(sql, statement);
    return preparedOf(statement, types);
  };
  while (pending.length < maxPending) {
    const header = yield 5;
    const [type, length] = [header.charAt(0), bigEndian(header, 1, 4)];
    if (!'QPBEDCSHFXpdcf'.includes(type) || length < 4 || length > maxMessage) return;
    const body = yield length - 4;
    const [first = '', second = ''] = body.split('\0', 2);
    const rest = cursorOf(body.slice(first.length + second.length + 2));
    if (type === 'Q') {
      const prepared = prepare(first);
      pending.push({ kind: 'query', prepared, exchange: openStatement(exchanges, prepared.statement) });
    } else if (type === 'P') remember(statements, first, prepare(second, numbersOf(rest, 4)));
    else if (type === 'B') {
      const prepared = statements.get(second) ?? unknown();
      const parameters = valuesOf(rest, numbersOf(rest, 2), prepared.types.parameters);
      remember(portals, first, { prepared, parameters, formats: numbersOf(rest, 2) });
    } else if (type === 'D') {
      const prepared = first[0] === 'S' ? statements.get(first.slice(1)) : portals.get(first.slice(1))?.prepared;
      pending.push({ kind: 'describe', prepared: prepared ?? unknown() });
    } else if (type === 'E') {
      const { prepared = unknown(), parameters = [], formats = [] } = portals.get(first) ?? {};
      pending.push({
        kind: 'execute',
        prepared,
        formats,
        exchange: openStatement(exchanges, prepared.statement, parameters),
      });
    } else if (type === 'C') (first[0] === 'S' ? statements : portals).delete(first.slice(1));
    else if (type === 'S' || type === 'F') pending.push(sync);
    // The server ignores a Sync that arrives during a COPY.
    else if ((type === 'c' || type === 'f') && pending.at(-1) === sync) pending.pop();
  }
}

function* replies(exchanges: Exchanges, pending: Pending[]): Parser {
  let result = emptyResult();
  const finish = ({ exchange, prepared }: Pending): void => {
    exchanges.end(exchange, replyOf(result, prepared.statement));
    result = emptyResult();
  };
  for (;;) {
    const header = yield 5;
    const [type, length] = [header.charAt(0), bigEndian(header, 1, 4)];
    if (!/[1-3A-Za-z]/.test(type) || length < 4 || length > maxMessage) return;
    const body = yield length - 4;
    const [oldest] = pending;
    if (oldest === undefined) continue;
    const { prepared, formats = [] } = oldest;
    if (type === 't') prepared.types.parameters = numbersOf(cursorOf(body), 4);
    else if (type === 'T' || type === 'n') {
      [prepared.columns, prepared.types.columns] = columnsOf(body);
      if (oldest.kind === 'describe') pending.shift();
    } else if (type === 'D')
      addRow(result, prepared.columns, () => valuesOf(cursorOf(body), formats, prepared.types.columns));
    else if (type === 'C' || type === 's' || type === 'I') {
      result.status = type === 's' ? 'more rows follow' : body.slice(0, -1);
      const count = /\d+$/.exec(result.status)?.[0];
      if (count !== undefined) result.rows = Math.max(result.rows ?? 0, Number(count));
      if (oldest.kind !== 'execute') continue;
      // Sync commits an implicit transaction, which can still fail. So the statement ends as a simple query does.
      if (pending[1]?.kind === 'sync') pending.splice(0, 2, { ...oldest, kind: 'query' });
      else finish(pending.shift() as Pending);
    } else if (type === 'E') {
      const field = (code: string) =>
        body
          .split('\0')
          .find((text) => text[0] === code)
          ?.slice(1) ?? '';
      result.error = textOf(`${field('S')} ${field('C')}: ${field('M')}`);
      // Answer at once, because a fatal error is not followed by ReadyForQuery.
      const failed = pending.find(({ kind }) => kind !== 'describe');
      if (failed !== undefined) finish(failed);
    } else if (type === 'Z') {
      // After an error, the server skips all messages up to the next Sync.
      while (pending[0]?.kind === 'execute' || pending[0]?.kind === 'describe')
        exchanges.end(pending.shift()?.exchange);
      if (pending.length > 0) finish(pending.shift() as Pending);
    }
  }
}

/** A count, and then that many numbers of this size. */
function numbersOf(fields: Cursor, size: number): number[] {
  const numbers: number[] = [];
  for (let left = fields.number(2); left > 0 && !fields.isAtEnd(); left--) numbers.push(fields.number(size));
  return numbers;
}

/**
 * The parameters of a Bind or the fields of a DataRow: a count, then each value after its length.
 *
 * @param formats 1 for a binary value. A single format applies to all.
 */
function valuesOf(fields: Cursor, formats: readonly number[], types: readonly number[]): string[] {
  const values: string[] = [];
  for (let [index, count] = [0, fields.number(2)]; index < count && !fields.isAtEnd(); index++) {
    const length = fields.number(4);
    const bytes = length === 0xffffffff ? undefined : fields.bytes(length).slice(0, 300);
    const type = (formats[index] ?? formats[0]) === 1 ? (types[index] ?? 0) : 0;
    if (index < 100) values.push(bytes === undefined ? 'NULL' : showValue(bytes, type));
  }
  return values;
}

function columnsOf(body: Bytes): [names: string[], types: number[]] {
  const [names, types]: [string[], number[]] = [[], []];
  // Each name is followed by 18 bytes that describe the column.
  for (let at = 2, end = body.indexOf('\0', at); end >= 0; at = end + 19, end = body.indexOf('\0', at)) {
    names.push(textOf(body.slice(at, end)));
    types.push(bigEndian(body, end + 7, 4));
  }
  return [names, types];
}
