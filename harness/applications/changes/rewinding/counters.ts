/** Rewinds sequences and `AUTO_INCREMENT`, which no transaction covers. */
import type { RewindOptions } from '../rewind.ts';

export interface Counter {
  readonly name: string;
  /** The table that it fills, if that is known. */
  readonly table: string;
  readonly next: bigint;
  readonly step: bigint;
  /** The last value that it and its column can take. */
  readonly limit: bigint;
}

export interface Counters {
  read(): Promise<readonly Counter[]>;
  write(counters: readonly Counter[]): Promise<void>;
}

/** @param busy tables with rows from background work, whose IDs must not be given out again */
type RestoreCounters = (mode: RewindOptions['counters'], busy: ReadonlySet<string>) => Promise<void>;

const stepsAhead = 1000n;

export function counterMarks(counters: Counters): () => Promise<RestoreCounters> {
  /** The values of each counter, with the number of the first reading that showed them. */
  const histories = new Map<string, { readonly since: number; readonly next: bigint }[]>();
  let readings = 0;
  async function read(): Promise<readonly Counter[]> {
    const all = await counters.read();
    readings++;
    for (const { name, next } of all) {
      const history = histories.get(name) ?? [];
      if (history.at(-1)?.next !== next) history.push({ since: readings, next });
      histories.set(name, history);
    }
    return all;
  }
  function wanted({ name, next, step, limit }: Counter, reading: number, mode: RewindOptions['counters']): bigint {
    const history = histories.get(name) ?? [];
    const marked = (history.findLast(({ since }) => since <= reading) ?? history[0])?.next ?? next;
    if (mode === 'kept') return (next - marked) * step > 0n ? next : marked;
    // Half of what a small type has left stays free.
    const room = (limit - marked) / step / 2n;
    if (mode === 'marked' || history.length === 1 || room <= 0n) return marked;
    return marked + step * (room < stepsAhead ? room : stepsAhead);
  }
  return async () => {
    await read();
    const reading = readings;
    return async (mode, busy) => {
      const changed = (await read()).flatMap((counter) => {
        const next = wanted(counter, reading, busy.has(counter.table) ? 'kept' : mode);
        return next === counter.next ? [] : [{ ...counter, next }];
      });
      if (changed.length > 0) await counters.write(changed);
    };
  };
}

interface Table {
  readonly name: string;
  readonly columns: readonly { readonly name: string; readonly isSerial: boolean }[];
}

export const serialColumnsOf = (tables: Iterable<Table>): readonly string[] =>
  [...tables].flatMap(({ name, columns }) =>
    columns.filter(({ isSerial }) => isSerial).map((column) => `${name}.${column.name}`),
  );
