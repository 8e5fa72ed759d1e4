/** The connections that may write. They lead only to a container of the run. */
import type { OwnContainer } from '#harness/core/model/stack/own-container';
import { connect, type StoreConnection, type Table } from '#harness/service/stores/drivers';
import type { Store } from '#harness/service/stores/find';
import { isLockTimeout, leaving, NotRewound, type Rewinder } from '../rewind.ts';

export interface OwnStore {
  readonly store: Store;
  readonly container: Pick<OwnContainer, 'address'>;
  /** Receives a function that closes each connection. */
  opened(close: () => void): void;
}

export type OpenRewinder = (own: OwnStore) => Promise<Rewinder>;

/** It follows its primary, which is rewound. */
export const replica: Rewinder = leaving();

export type Run = (statement: string) => Promise<Table['rows']>;

interface Session {
  readonly run: Run;
  disconnect(): void;
}

/** How long a statement waits for a lock of the application. */
export const lockTimeoutSeconds = 2;

/** Repeats no statement. After a lost connection, the next one checks the container again, and has the same settings. */
export function sessionOf({ store, container, opened }: OwnStore, prepare: (run: Run) => Promise<unknown>): Session {
  let current: StoreConnection | undefined;
  let isClosed = false;
  opened(() => {
    isClosed = true;
  });
  async function open(): Promise<StoreConnection> {
    const address = await container.address(store.port);
    if (isClosed) throw new NotRewound('it is no longer observed');
    const connection = connect(store, address);
    opened(connection.close);
    await prepare(async (statement) => (await connection.query(statement, [])).rows);
    return connection;
  }
  function disconnect(): void {
    current?.close();
    current = undefined;
  }
  const run: Run = async (statement) => {
    current ??= await open();
    try {
      return (await current.query(statement, [])).rows;
    } catch (error) {
      // Unless PostgreSQL has refused only the statement, closing is the sure way to end its transaction and its locks.
      if (Object(error).severity !== 'ERROR') disconnect();
      throw error;
    }
  };
  return { run, disconnect };
}

/** A fixture may drop a table or end a connection in the middle of a read. */
export function withRetries<Result>(read: () => Promise<Result>): Promise<Result> {
  const again = (error: unknown): Promise<Result> => (isLockTimeout(error) ? Promise.reject(error) : read());
  return read().catch(read).catch(again);
}
