/** One connection to a database, through its usual driver. It never retries or reconnects. */

import { connect as connectTcp } from 'node:net';
import type { Redis } from 'ioredis';
import { assert } from '../../core/util/errors.ts';
import { library } from '../library.ts';
import type { Store, StoreKind } from './find.ts';

/** The reply of Redis is a table with one cell. */
export interface Table {
  readonly columns: readonly string[];
  readonly rows: readonly (readonly unknown[])[];
}

export interface StoreConnection {
  /** @param text an SQL statement with the database's own placeholders, or the name of a Redis command */
  query(text: string, values: readonly unknown[]): Promise<Table>;
  /** Also ends a query that is in progress. */
  close(): void;
}

/** @param address the `host:port` on which the store's port is published */
export function connect(store: Store, address: string): StoreConnection {
  const { hostname, port } = new URL(`tcp://${address}`);
  const driver = drivers[store.kind];
  assert(driver !== undefined, `${store.kind} takes no queries`);
  return driver(store, { host: hostname, port: Number(port) });
}

type Driver = (store: Store, address: { readonly host: string; readonly port: number }) => StoreConnection;

/** Drivers return sums and 64-bit integers as text. They stay text only if a number would round them. */
function exactNumber(text: unknown): unknown {
  if (typeof text !== 'string' || !/^-?[\d.]+$/.test(text)) return text;
  const digits = (text.includes('.') ? text.replace(/0+$/, '') : text).replace(/\D/g, '').replace(/^0+/, '');
  return digits.length <= 15 || (!text.includes('.') && Number.isSafeInteger(Number(text))) ? Number(text) : text;
}

const ignore = (): void => {};

const postgres: Driver = ({ user, password = '', database }, address) => {
  const { Client, types } = library<typeof import('pg')>('pg');
  const { INT8, NUMERIC, BYTEA, DATE, TIMESTAMP, TIMESTAMPTZ, INTERVAL } = types.builtins;
  // A Date would depend on this machine's time zone, and lose the microseconds.
  const asText = [BYTEA, DATE, TIMESTAMP, TIMESTAMPTZ, INTERVAL];
  const getTypeParser = (type: number) =>
    type === INT8 || type === NUMERIC ? exactNumber : asText.includes(type) ? String : types.getTypeParser(type);
  // As a function, an empty password keeps the driver from looking in the user's variables and files.
  const login = { user, password: () => password, database: String(database) };
  const client = new Client({ ...address, ...login, ssl: false, types: { getTypeParser } }).on('error', ignore);
  const connected = client.connect();
  connected.catch(ignore);
  return {
    async query(text, values) {
      await connected;
      // Several statements give several results.
      const result = [await client.query({ text, values: [...values], rowMode: 'array' })].flat().at(-1);
      return { columns: result?.fields.map(({ name }) => name) ?? [], rows: result?.rows ?? [] };
    },
    close() {
      client.end().catch(ignore);
      client.connection.stream.destroy();
    },
  };
};

const mysql: Driver = ({ user = '', password = '', database }, address) => {
  const { createConnection, Types } = library<typeof import('mysql2')>('mysql2');
  const stream = connectTcp({ ...address, noDelay: true });
  const asText = { supportBigNumbers: true, bigNumberStrings: true, dateStrings: true, rowsAsArray: true };
  const login = { user, password, database: String(database ?? '') };
  const connection = createConnection({ stream, ...login, ...asText }).on('error', ignore);
  // Newer drivers log in to MySQL 8 and later only with this. Older ones warn of it, if it is given as an option.
  Object.assign(connection.config, { allowPublicKeyRetrieval: true });
  const numeric = [Types.LONGLONG, Types.DECIMAL, Types.NEWDECIMAL];
  return {
    async query(text, values) {
      // `query` would put the values into the text, but not every statement can be prepared.
      const promised = connection.promise();
      const [result, fields = []] = await (values.length > 0
        ? promised.execute(text, values as string[])
        : promised.query(text));
      const convert = (cell: unknown, index: number): unknown => {
        if (Buffer.isBuffer(cell)) return cell.toString('hex');
        return numeric.includes(fields[index]?.columnType ?? -1) ? exactNumber(cell) : cell;
      };
      const rows = Array.isArray(result) ? (result as unknown[][]) : [];
      return { columns: fields.map(({ name }) => name), rows: rows.map((row) => row.map(convert)) };
    },
    close() {
      connection.destroy();
      stream.destroy();
    },
  };
};

export function redisClient(
  { user: username = '', password = '', database = 0 }: Store,
  options: Parameters<Driver>[1] & { readonly commandTimeout?: number },
): Redis {
  const { Redis } = library<typeof import('ioredis')>('ioredis');
  const plain = { protocol: 2, enableReadyCheck: false, disableClientInfo: true, disconnectTimeout: 0 } as const;
  return new Redis({
    ...options,
    username,
    password,
    db: Number(database),
    ...plain,
    retryStrategy: () => null,
  });
}

const redis: Driver = (store, address) => {
  const client = redisClient(store, address);
  // A command only learns that the connection is closed, not why.
  let cause: unknown;
  client.on('error', (error) => {
    cause ??= error;
  });
  return {
    async query(command, values) {
      const reply = await client.call(command.toLowerCase(), values.map(String)).catch((error: unknown) => {
        cause ??= error;
      });
      if (cause !== undefined) throw cause;
      return { columns: ['reply'], rows: [[reply]] };
    },
    close: () => client.disconnect(),
  };
};

const drivers: Partial<Record<StoreKind, Driver>> = { postgres, mysql, redis };
