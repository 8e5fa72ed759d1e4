/** Each partition is rewound as a table of its own, so a row whose partition key was renamed has to move. */
import { type Cell, cellsOf } from './cells.ts';
import type { Row } from './journal.ts';
import { literal, type Table } from './postgres-catalog.ts';
import type { Run } from './session.ts';

export async function inItsPartition(run: Run, tables: ReadonlyMap<string, Table>, row: Row): Promise<Row> {
  const table = tables.get(row.table);
  if (!table?.bounds) return row;
  const cells = cellsOf(row);
  // A partition that was attached may have its columns in another order.
  const cellOf = (name: string): Cell => cells[table.columns.findIndex((column) => column.name === name)] ?? null;
  const partitions = [...tables.values()].filter(({ root }) => root === table.root);
  const values = table.columns.map(({ name, type, quoted }) => `${literal(cellOf(name))}::${type} AS ${quoted}`);
  const answer = await run(`SELECT ARRAY[${partitions.map(({ bounds }) => bounds)}] FROM (SELECT ${values}) renamed`);
  const fits = answer[0]?.[0] as readonly boolean[];
  const { name, columns } = partitions[fits.indexOf(true)] ?? table;
  return { ...row, table: name, text: JSON.stringify(columns.map((column) => cellOf(column.name))) };
}
