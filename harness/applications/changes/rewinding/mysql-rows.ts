/** Reads and writes rows of MySQL or MariaDB. Each character of a cell stands for one byte. */

import { maxRows } from '../snapshots.ts';
import { type Cell, cellsOf } from './cells.ts';
import { type Column, quote, type Table } from './mysql-catalog.ts';
import { jsonExpression } from './mysql-json.ts';
import { batchesOf, type Edit } from './rows.ts';
import type { Run } from './session.ts';

const binaryType = /^(\w*(binary|blob|point|linestring|polygon)|geom|vector)/;
const varyingType = /^(varchar|varbinary|\w*text|\w*blob)/;
const numberType = /^((tiny|small|medium|big)?int|decimal|float|double|bit)\b/;

export async function readRows(run: Run, { quoted, columns }: Table): Promise<readonly string[]> {
  const rows = await run(`SELECT ${columns.map(bytesOf)} FROM ${quoted} LIMIT ${maxRows + 1}`);
  return rows.map((row) => JSON.stringify(row.map((hex) => hex && Buffer.from(String(hex), 'hex').toString('latin1'))));
}

/**
 * For each table, a text that changes with its rows. `CHECKSUM TABLE` joins the cells without their lengths, so it misses text that
 * moves to the next column. A query that hashes all cells would take several times as long as adding the lengths.
 */
export async function readChecksums(run: Run, tables: readonly Table[]): Promise<readonly string[]> {
  if (tables.length === 0) return [];
  const sums = (await run(`CHECKSUM TABLE ${tables.map(({ quoted }) => quoted)}`)).map(([, sum]) => sum);
  const reads = tables.map((table, index) => (Number(sums[index]) === 0 ? '0' : lengthsChecksumOf(table)));
  const [lengths = []] = await run(`SELECT ${reads}`);
  return sums.map((sum, index) => `${sum} ${lengths[index]}`);
}

function lengthsChecksumOf({ quoted, columns }: Table): string {
  const varying = columns.filter(({ type }) => varyingType.test(type));
  if (varying.length < 2) return '0';
  const keys = columns.filter(({ isKey }) => isKey).map(({ name }) => `CRC32(${quote(name)})`);
  const lengths = varying.map(({ name }) => `LENGTH(${quote(name)})`);
  return `(SELECT SUM(CRC32(CONCAT_WS(',', ${[...keys, ...lengths]}))) FROM ${quoted})`;
}

export function statementsOf({ quoted, columns }: Table, { gone, back }: Edit): readonly string[] {
  const byKey = (cells: readonly Cell[]): string =>
    columns
      .flatMap((column, index) => (column.isKey ? `${quote(column.name)} = ${literal(column, cells[index])}` : []))
      .join(' AND ');
  const byContent = (cells: readonly Cell[]): string =>
    columns.map((column, index) => `${bytesOf(column)} <=> ${bytesLiteral(cells[index])}`).join(' AND ');
  const valuesOf = (cells: readonly Cell[]): string =>
    `(${columns.map((column, index) => literal(column, cells[index]))})`;
  const deletes = columns.some(({ isKey }) => isKey)
    ? batchesOf([...gone, ...back]).map(
        (rows) => `DELETE FROM ${quoted} WHERE ${rows.map(cellsOf).map(byKey).join(' OR ')}`,
      )
    : gone.map((row) => `DELETE FROM ${quoted} WHERE ${byContent(cellsOf(row))} LIMIT 1`);
  const names = columns.map(({ name }) => quote(name));
  return [
    ...deletes,
    ...batchesOf(back).map((rows) => `INSERT INTO ${quoted} (${names}) VALUES ${rows.map(cellsOf).map(valuesOf)}`),
  ];
}

function bytesOf({ name, type, charset }: Column): string {
  if (charset !== null || binaryType.test(type)) return `CAST(${quote(name)} AS BINARY)`;
  // By itself, a `FLOAT` is rounded to six digits.
  const widening = type.startsWith('float') ? ' + 0e0' : type.startsWith('bit') ? ' + 0' : '';
  return `CAST(CAST(${quote(name)}${widening} AS CHAR CHARACTER SET utf8mb4) AS BINARY)`;
}

function literal({ type, charset }: Column, cell: Cell = null): string {
  if (cell === null || binaryType.test(type)) return bytesLiteral(cell);
  if (type === 'json') return jsonExpression(cell, (text) => `_utf8mb4 ${bytesLiteral(text)}`);
  return numberType.test(type) && /^-?\d[\d.]*(e[+-]?\d+)?$/.test(cell)
    ? cell
    : `_${charset ?? 'utf8mb4'} ${bytesLiteral(cell)}`;
}

const bytesLiteral = (cell: Cell = null): string =>
  cell === null ? 'NULL' : `X'${Buffer.from(cell, 'latin1').toString('hex')}'`;
