import { expect, test, vi } from 'vitest';
import { connect } from '../../service/stores/drivers.ts';
import type { Store } from '../../service/stores/find.ts';
import { observeMysql } from './mysql.ts';

vi.mock('../../service/stores/drivers.ts');

test('a connection that replaces one in the middle of a read also limits its wait for locks', async () => {
  const connections: string[][] = [];
  vi.mocked(connect).mockImplementation(() => {
    const statements: string[] = [];
    connections.push(statements);
    return {
      async query(text) {
        statements.push(text);
        if (text.startsWith('CHECKSUM') && connections.length === 1) throw new Error('connection lost');
        return { columns: [], rows: text.includes('information_schema.tables') ? [['shop', 'orders']] : [] };
      },
      close() {},
    };
  });
  const source = await observeMysql({ kind: 'mysql', database: 'shop' } as Store, '127.0.0.1:1', () => {});
  await source.drain();
  expect(connections.map(([first]) => first)).toEqual(['SET lock_wait_timeout = 5', 'SET lock_wait_timeout = 5']);
});
