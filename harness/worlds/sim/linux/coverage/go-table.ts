/** Reads the table of functions and lines that the Go runtime uses for stack traces. A stripped program has it too. */
import { longAt } from '../abi.ts';
import { type Section, textAt } from '../elf/sections.ts';

export interface GoFunction {
  readonly name: string;
  /** From the start of the program's Go code. */
  readonly offset: number;
  /** Its instructions, split wherever the line or the inlined call changes. */
  stretches(): Stretch[];
}

export interface Stretch {
  /** From the start of the function. */
  readonly offset: number;
  readonly file: string;
  readonly line: number;
  /** The number of the inlined call that it belongs to, or -1 for the function's own code. */
  readonly call: number;
}

/** The places of the parts of the table, and of the fields of a function's record. They differ between releases of Go. */
interface Format {
  readonly names: number;
  readonly values: number;
  /** Lists the address and the record of each function. */
  readonly index: number;
  /** What the places of records are relative to. */
  readonly records: number;
  /** The size of an address, which is 4 if it is relative to the start of the code. */
  readonly addressSize: 4 | 8;
  readonly valueTables: number;
  fileName(record: number, number: number): string;
}

const Magic = { go12: 0xffff_fffb, go116: 0xffff_fffa, go118: 0xffff_fff0, go120: 0xffff_fff1 };
/** After the address, in a function's record. */
const Field = { name: 0, files: 16, lines: 20, valueTableCount: 24, unit: 28 };
const inlinedCallsTable = 2;

/** Undefined if the program is not written in Go, or in a release with an unknown format. */
export function goFunctionsOf(sections: ReadonlyMap<string, Section>): GoFunction[] | undefined {
  const table = tableIn(sections);
  const format = table && formatOf(table);
  if (table === undefined || format === undefined) return undefined;
  const { index, addressSize } = format;
  const wordAt = (at: number): number => (addressSize === 4 ? table.readUInt32LE(at) : longAt(table, at));
  const start = wordAt(index);
  return Array.from({ length: table.readUInt32LE(8) }, (_, number) => {
    const entry = index + 2 * addressSize * number;
    const record = format.records + wordAt(entry + addressSize) + addressSize;
    return {
      name: textAt(table, format.names + table.readUInt32LE(record + Field.name)),
      offset: wordAt(entry) - start,
      stretches: () => stretchesOf(table, format, record),
    };
  });
}

function tableIn(sections: ReadonlyMap<string, Section>): Buffer | undefined {
  const own = sections.get('.gopclntab') ?? sections.get('.data.rel.ro.gopclntab');
  if (own !== undefined) return own.bytes();
  // The linker of C merges that section into another, in a relocatable program.
  const merged = sections.has('.go.buildinfo') ? sections.get('.data.rel.ro')?.bytes() : undefined;
  for (const magic of Object.values(Magic)) {
    const header = Buffer.from([0, 0, 0, 0, 0, 0, 1, 8]);
    header.writeUInt32LE(magic);
    const at = merged?.indexOf(header) ?? -1;
    if (at >= 0) return merged?.subarray(at);
  }
  return undefined;
}

function formatOf(table: Buffer): Format | undefined {
  switch (table.readUInt32LE(0)) {
    case Magic.go12: {
      const files = table.readUInt32LE(16 + 16 * table.readUInt32LE(8) + 8);
      const fileName = (_: number, number: number): string => textAt(table, table.readUInt32LE(files + 4 * number));
      return { names: 0, values: 0, index: 16, records: 0, addressSize: 8, valueTables: 32, fileName };
    }
    case Magic.go116:
      return { ...partsAt(table, 24), addressSize: 8, valueTables: 36 };
    case Magic.go118:
      return { ...partsAt(table, 32), addressSize: 4, valueTables: 36 };
    case Magic.go120:
      return { ...partsAt(table, 32), addressSize: 4, valueTables: 40 };
    default:
      return undefined;
  }
}

function partsAt(table: Buffer, at: number): Omit<Format, 'addressSize' | 'valueTables'> {
  const part = (number: number): number => longAt(table, at + 8 * number);
  const [units, files] = [part(1), part(2)];
  const names = new Map<number, string>();
  function fileName(record: number, number: number): string {
    const place = table.readInt32LE(units + 4 * (table.readUInt32LE(record + Field.unit) + number));
    const name = names.get(place) ?? (place < 0 ? '' : textAt(table, files + place));
    names.set(place, name);
    return name;
  }
  return { names: part(0), values: part(3), index: part(4), records: part(4), fileName };
}

function stretchesOf(table: Buffer, format: Format, record: number): Stretch[] {
  const changesIn = (field: number): Change[] => {
    const place = table.readUInt32LE(record + field);
    return place === 0 ? [] : changesAt(table, format.values + place);
  };
  const hasInlinedCalls = table.readUInt32LE(record + Field.valueTableCount) > inlinedCallsTable;
  const calls = hasInlinedCalls ? changesIn(format.valueTables + 4 * inlinedCallsTable) : [];
  const [files, lines] = [changesIn(Field.files), changesIn(Field.lines)];
  const [fileAt, lineAt, callAt] = [follow(files), follow(lines), follow(calls)];
  const offsets = [...new Set([...lines, ...calls].map(({ offset }) => offset))].sort((a, b) => a - b);
  return offsets.map((offset) => {
    const file = fileAt(offset);
    return { offset, file: file < 0 ? '' : format.fileName(record, file), line: lineAt(offset), call: callAt(offset) };
  });
}

interface Change {
  readonly offset: number;
  readonly value: number;
}

/** Decodes pairs of numbers of variable length: by how much the value changes, and for how many bytes of code it holds. */
function changesAt(table: Buffer, start: number): Change[] {
  let at = start;
  function nextNumber(): number {
    let number = 0;
    for (let shift = 0; ; shift += 7) {
      const byte = table.readUInt8(at++);
      number |= (byte & 0x7f) << shift;
      if (byte < 0x80) return number;
    }
  }
  const changes: Change[] = [];
  for (let offset = 0, value = -1; ; offset += nextNumber()) {
    const zigzag = nextNumber();
    if (zigzag === 0 && changes.length > 0) return changes;
    value += (zigzag >>> 1) ^ -(zigzag & 1);
    changes.push({ offset, value });
  }
}

/** Returns a function that gives the value at an offset, or -1. It must be asked in ascending order. */
function follow(changes: readonly Change[]): (offset: number) => number {
  let passed = 0;
  return (offset) => {
    while ((changes[passed]?.offset ?? Number.POSITIVE_INFINITY) <= offset) passed++;
    return changes[passed - 1]?.value ?? -1;
  };
}
