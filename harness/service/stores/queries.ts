/** The queries of actions, invariants and `setup`. Each has a connection of its own, because a fault may break any. */
import type { Connection } from '../../core/model/target.ts';
import type { Json, JsonObject } from '../../core/model/types.ts';
import { defined } from '../../core/util/defined.ts';
import { mistake, preview, refuseUnknownKeys } from '../mistakes.ts';
import { connect, type Table } from './drivers.ts';
import { type Store, type StoreLogin, storesIn } from './find.ts';

/** A tagged template, in which each `${value}` becomes a parameter, or a text with `$1` or `?` and its values. */
export type SqlQuery = [text: TemplateStringsArray | string, ...values: unknown[]];

/**
 * Runs one statement on PostgreSQL, MySQL or MariaDB. A number that JavaScript would round comes as text, and so do times and bytes.
 *
 * @example sql.column`SELECT cart_id FROM payments WHERE state = ${state}`
 */
export interface Sql {
  /** Returns all rows. */
  <Row = JsonObject>(...query: SqlQuery): Promise<Row[]>;
  /** Returns the only row, or null. */
  row<Row = Record<string, number>>(...query: SqlQuery): Promise<Row>;
  /** Returns the values of the only column. */
  column<Value = string | number>(...query: SqlQuery): Promise<Value[]>;
  /** Returns the only value, or null. */
  value<Value = number>(...query: SqlQuery): Promise<Value>;
}

/** Queries to the service's own databases, with the credentials from their containers' settings. */
export interface Queries {
  /** Queries the only PostgreSQL, MySQL or MariaDB server. */
  readonly sql: Sql;
  /** Sends a command to the only Redis or Valkey server: `redis('HGETALL', 'stock')`. */
  redis<Reply = Json>(command: string, ...values: readonly (string | number)[]): Promise<Reply>;
  /** Chooses one of several servers, or another login: `store('db', { database: 'billing' }).sql`. */
  store(service: string, login?: StoreLogin): Queries;
}

export interface QueryOptions {
  readonly timeoutMs: number;
  /** Called before each query. */
  sending(): void;
}

export function queriesOf(
  connection: Connection,
  options: QueryOptions,
  name?: string,
  login: StoreLogin = {},
): Queries {
  const { timeoutMs, sending } = options;
  async function run(found: Store, text: string, values: readonly unknown[]): Promise<Table> {
    const store = { ...found, ...defined(login) };
    if (store.password) connection.stack?.learnSecret(store.password);
    sending();
    const opened = connect(store, connection.address(store.node, store.port));
    return new Promise<Table>((resolve, reject) => {
      const late = Object.assign(new Error(`no answer from ${store.node} within ${timeoutMs} ms`), {
        code: 'ETIMEDOUT',
      });
      const timer = setTimeout(reject, timeoutMs, late);
      opened
        .query(text, values)
        .then(resolve, (error: unknown) => reject(explained(error, store)))
        .finally(() => clearTimeout(timer));
    }).finally(opened.close);
  }
  async function table([text, ...values]: SqlQuery, only: { row?: true; column?: true }, form: string): Promise<Table> {
    const store = choose(connection, 'sql', name);
    const placeholder = (index: number): string => (store.kind === 'postgres' ? `$${index}` : '?');
    const statement =
      typeof text === 'string' ? text : text.reduce((all, part, index) => all + placeholder(index) + part);
    const { columns, rows } = await run(store, statement, values);
    const wrong = (what: string, hint: string) => mistake(`\`${form}\` got ${what} from ${preview(statement)}.`, hint);
    const repeated = columns.find((column, index) => columns.indexOf(column) < index);
    if (only.column && columns.length !== 1) throw wrong(`${columns.length} columns`, 'Select one, or use `sql`.');
    if (only.row && rows.length > 1) throw wrong(`${rows.length} rows`, 'Select one, or use `sql` or `sql.column`.');
    if (repeated !== undefined) throw wrong(`two columns named \`${repeated}\``, 'Name them with AS.');
    return { columns, rows };
  }
  const objects = ({ columns, rows }: Table): object[] =>
    rows.map((row) => Object.fromEntries(columns.map((column, index) => [column, row[index]])));
  const sql = Object.assign(async (...query: SqlQuery) => objects(await table(query, {}, 'sql')), {
    row: async (...query: SqlQuery) => objects(await table(query, { row: true }, 'sql.row'))[0] ?? null,
    column: async (...query: SqlQuery) =>
      (await table(query, { column: true }, 'sql.column')).rows.map(([cell]) => cell),
    value: async (...query: SqlQuery) =>
      (await table(query, { row: true, column: true }, 'sql.value')).rows[0]?.[0] ?? null,
  });
  return {
    sql: sql as Sql,
    redis: async <Reply>(command: string, ...values: readonly unknown[]) =>
      (await run(choose(connection, 'redis', name), command, values)).rows[0]?.[0] as Reply,
    store(service, other = {}) {
      refuseUnknownKeys('`store`', other, ['user', 'password', 'database']);
      return queriesOf(connection, options, service, other);
    },
  };
}

const kinds = { sql: ['postgres', 'mysql'], redis: ['redis'] };
const products = { sql: 'PostgreSQL, MySQL or MariaDB', redis: 'Redis or Valkey' };

function choose({ stack }: Connection, use: keyof typeof products, name: string | undefined): Store {
  const all = storesIn(stack?.containers ?? new Map()).filter(({ kind }) => kinds[use].includes(kind));
  const isNamed = ({ node }: Store): boolean =>
    node === name || stack?.containers.get(node)?.aliases?.includes(name ?? '') === true;
  const found = name === undefined ? (all.length === 1 ? all[0] : undefined) : all.find(isNamed);
  if (found !== undefined) return found;
  const names = all.map(({ node }) => node);
  if (all.length === 0) {
    throw mistake(
      `\`${use}\` found no container that runs ${products[use]}.`,
      'A server is recognized by its image, its command or its first port. For another database, use `address` and your own driver.',
    );
  }
  throw mistake(
    name === undefined
      ? `\`${use}\` could mean any of ${names.join(', ')}.`
      : `\`${name}\` is no ${products[use]} server.`,
    `Choose one of ${names.join(', ')}, such as \`store('${names[0]}').${use}\`.`,
  );
}

/** Says which login was tried if it was refused. */
function explained(error: unknown, { node, user }: Store): unknown {
  const { code, message } = Object(error);
  if (
    !/^(28...|3D000|ER_(DB)?ACCESS_DENIED_ERROR|ER_BAD_DB_ERROR)$/.test(code) &&
    !/^(NOAUTH|WRONGPASS)|password must be/.test(message)
  )
    return error;
  const as = user === undefined ? '' : ` as ${user}`;
  return new Error(
    `${node} refused the login${as} (${message}): give one with \`store('${node}', { user, password, database })\``,
  );
}
