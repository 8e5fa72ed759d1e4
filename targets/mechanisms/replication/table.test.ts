import { expect, test } from 'vitest';
import { createTable } from './table.ts';

test('identical errors in two rows do not cancel out in the checksum', () => {
  const checksumWith = (value: number) => {
    const table = createTable();
    for (const key of ['k1', 'k2'])
      table.apply({ epoch: 1, command: { action: 'write', key, value, session: key, number: 1 } });
    return table.checksumAt(2);
  };
  expect(checksumWith(3)).not.toBe(checksumWith(4));
});
