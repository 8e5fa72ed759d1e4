import { sum } from 'es-toolkit';

export function printTable(head: readonly string[], rows: readonly (readonly string[])[]): void {
  const print = openTable(
    head,
    head.map((_, i) => Math.max(0, ...rows.map((row) => (row[i] ?? '').length))),
  );
  for (const row of rows) print(row);
}

/** Prints the header of a table and returns a function that prints a row. A column is at least as wide as its title. */
export function openTable(head: readonly string[], widths: readonly number[]): (row: readonly string[]) => void {
  const print = (row: readonly string[]): void => {
    const cells = row.map((cell, i) => {
      const width = Math.max(head[i]?.length ?? 0, widths[i] ?? 0);
      return i === 0 ? cell.padEnd(width) : cell.padStart(width);
    });
    console.log(cells.join('  ').trimEnd());
  };
  print(head);
  return print;
}

/** Formats milliseconds without a unit, with about three significant digits. */
export function formatMs(ms: number): string {
  return ms < 1 ? ms.toFixed(4) : ms < 100 ? ms.toFixed(2) : ms.toFixed(0);
}

export function geometricMean(numbers: readonly number[]): number {
  return Math.exp(sum(numbers.map(Math.log)) / numbers.length);
}
