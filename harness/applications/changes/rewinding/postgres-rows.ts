/** The statements that read and write rows of PostgreSQL as text, in the form that `pgoutput` gives too. */
import { cellsOf } from './cells.ts';
import type { Row } from './journal.ts';
import { literal, type Table } from './postgres-catalog.ts';
import type { Edit } from './rows.ts';

/** A cast to `text` would give another form for some types, and `IS NULL` also holds for a record of nulls. */
export const cellsExpression = ({ columns }: Table): string =>
  `to_jsonb(ARRAY[${columns.map(({ quoted }) => `CASE num_nulls(${quoted}) WHEN 0 THEN format('%s', ${quoted}) END`)}]::text[])`;

export function statementsOf(table: Table, { gone, back }: Edit): readonly string[] {
  const { quoted, columns, triggers } = table;
  const hasKey = columns.some(({ isKey }) => isKey);
  const values = back.map((row) => `(${cellsOf(row).map((cell) => literal(cell))})`);
  const insert = `INSERT INTO ${quoted} (${columns.map((column) => column.quoted)}) OVERRIDING SYSTEM VALUE VALUES ${values}`;
  return [
    ...triggers.map((trigger) => `ALTER TABLE ${quoted} DISABLE TRIGGER ${trigger.quoted}`),
    hasKey ? deleteByKey(table, [...gone, ...back]) : deleteByContent(table, gone),
    ...(back.length > 0 ? [insert] : []),
    ...triggers.map((trigger) => `ALTER TABLE ${quoted} ENABLE ${trigger.mode} TRIGGER ${trigger.quoted}`),
  ];
}

function deleteByKey({ quoted, columns }: Table, rows: readonly Row[]): string {
  const key = columns.filter(({ isKey }) => isKey);
  const values = rows
    .map(cellsOf)
    .map((cells) => `(${key.map((column) => `${literal(cells[columns.indexOf(column)])}::${column.type}`)})`);
  return `DELETE FROM ONLY ${quoted} WHERE (${key.map((column) => column.quoted)}) IN (VALUES ${[...new Set(values)]})`;
}

/** Of equal rows, only as many as are listed, and the last ones first. */
const deleteByContent = (table: Table, rows: readonly Row[]): string =>
  `DELETE FROM ONLY ${table.quoted} WHERE ctid = ANY (ARRAY(
    SELECT unnest((array_agg(place ORDER BY place DESC))[1:copies])
    FROM (SELECT ctid, ${cellsExpression(table)} FROM ONLY ${table.quoted}) present (place, cells)
    JOIN (SELECT value, count(*)::int FROM jsonb_array_elements(${literal(`[${rows.map(({ text }) => text)}]`)}) GROUP BY 1)
      gone (cells, copies) USING (cells)
    GROUP BY cells, copies))`;
