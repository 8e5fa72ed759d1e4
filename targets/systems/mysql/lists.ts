/** Lists in a server that speaks MySQL's protocol. Each is a text with commas in one row. */
import { Refusal } from '../parts/actions.ts';
import type { Dialect, ErrorKind } from '../sql/dialect.ts';
import { connect } from './client.ts';

export const mysqlDialect: Dialect = {
  async open(address, login, table, timeoutMs) {
    const { query, isOpen, end } = await connect(address, timeoutMs, login);
    return {
      isOpen,
      end,
      createTable: () => query(`create table ${table} (k varchar(40) primary key, v longtext not null)`),
      // `read_only` does not stop root, whose writes would make the replica diverge.
      async refuseIfReadOnly() {
        const [row] = await query('select @@global.read_only as setting');
        if (!['0', 'OFF'].includes(String(row?.setting))) throw new Refusal('the server is read-only');
      },
      async begin(level) {
        await query(`set session transaction isolation level ${level}`);
        await query('begin');
      },
      async read(key) {
        const [row] = await query(`select v from ${table} where k = ?`, key);
        return row === undefined ? [] : String(row.v).split(',').map(elementOf);
      },
      append: (key, value) =>
        query(
          `insert into ${table} (k, v) values (?, ?) on duplicate key update v = concat(v, ',', ?)`,
          key,
          value,
          value,
        ),
      commit: () => query('commit').then(() => 'committed'),
      rollBack: () => query('rollback'),
    };
  },
  kindOf(error) {
    if (error instanceof Refusal) return 'other';
    const { errno, sqlMessage } = Object(error);
    return sqlMessage === undefined ? 'unanswered' : (kindsByNumber[errno] ?? 'other');
  },
};

/** Damaged text stays as it is, so that the checker can show it. */
const elementOf = (text: string): number | string => (/^\d+$/.test(text) ? Number(text) : text);

/** ER_LOCK_DEADLOCK is no `conflict`: Galera also gives it for a commit that the other nodes may still apply. */
const kindsByNumber: Readonly<Record<number, ErrorKind>> = {
  1020: 'conflict', // ER_CHECKREAD
  1044: 'denied', // ER_DBACCESS_DENIED_ERROR
  1045: 'denied', // ER_ACCESS_DENIED_ERROR
  1046: 'denied', // ER_NO_DB_ERROR
  1049: 'denied', // ER_BAD_DB_ERROR
  1130: 'denied', // ER_HOST_NOT_PRIVILEGED
  1142: 'denied', // ER_TABLEACCESS_DENIED_ERROR
  1698: 'denied', // ER_ACCESS_DENIED_NO_PASSWORD_ERROR
  3159: 'denied', // ER_SECURE_TRANSPORT_REQUIRED
  1050: 'table-exists', // ER_TABLE_EXISTS_ERROR
};
