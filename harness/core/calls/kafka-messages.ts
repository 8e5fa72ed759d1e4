/** Reads the fields and the records of Kafka's messages. */
import { type Bytes, bigEndian, type Cursor, cursorOf, showBytes } from './bytes.ts';
import type { Layout, Type } from './kafka-layouts.ts';
import { maxExcerpt } from './protocol.ts';

/** A partition of a message, with the fields of its topic and of the message. */
export type Row = Partial<
  Record<'acks' | 'error' | 'isCommit' | 'offset' | 'partition' | 'replica', number> &
    Record<'group' | 'records' | 'topic' | 'topicId', Bytes>
>;

/** @param fields stands before the tagged fields of the message's header */
export function rowsOf(fields: Cursor, layout: Layout, version: number, isFlexible: boolean): Row[] {
  const lengthOf = (size: number): number => {
    const length = isFlexible ? fields.varint() - 1 : fields.number(size);
    return length >= 256 ** size / 2 ? 0 : length;
  };
  const skipTags = (): void => {
    for (let left = isFlexible ? fields.varint() : 0; left > 0 && !fields.isAtEnd(); left--) {
      fields.varint();
      fields.bytes(fields.varint());
    }
  };
  const scalarOf = (type: Exclude<Type, Layout>): number | Bytes => {
    if (typeof type === 'number') return fields.number(type);
    return fields.bytes(type === 'uuid' ? 16 : lengthOf(type === 'string' ? 2 : 4) * (type === 'int32s' ? 4 : 1));
  };
  const read = (structure: Layout, outer: Row): Row[] => {
    const row: Row = { ...outer };
    const inner: Row[][] = [];
    for (const [name, type, first = 0, last = version] of structure) {
      if (version < first || version > last) continue;
      if (typeof type !== 'object') Object.assign(row, { [name]: scalarOf(type) });
      else {
        for (let left = lengthOf(4); left > 0 && !fields.isAtEnd(); left--) {
          const rows = read(type, row);
          if (name === 'topics' || name === 'partitions') inner.push(rows);
        }
      }
    }
    skipTags();
    return inner.length > 0 ? inner.flat() : [row];
  };
  skipTags();
  return read(layout, {});
}

const attributes = { compression: 7, control: 32 };

/** The first records as `key: value`. The markers that end a transaction are left out. */
export function showRecords(records: Bytes): string[] {
  const shown: string[] = [];
  for (const batches = cursorOf(records); !batches.isAtEnd() && shown.join().length < maxExcerpt;) {
    const [_offset, batch] = [batches.bytes(8), batches.sized(4)];
    const [magic, bits] = [bigEndian(batch, 4, 1), bigEndian(batch, 9, 2)];
    if (magic !== 2 || bits & attributes.compression) shown.push(`<${batch.length} bytes>`);
    else if (!(bits & attributes.control)) {
      const fields = cursorOf(batch.slice(49, 49 + 2 * maxExcerpt));
      while (!fields.isAtEnd()) shown.push(showRecord(cursorOf(sized(fields))));
    }
  }
  return shown;
}

/** Within a record, lengths are in zigzag encoding, and -1 stands for null. */
function sized(fields: Cursor): Bytes {
  const length = fields.varint();
  return fields.bytes(length % 2 === 0 ? length / 2 : 0);
}

function showRecord(fields: Cursor): string {
  const [_attributes, _timestamp, _offset] = [fields.bytes(1), fields.varint(), fields.varint()];
  const [key, value] = [showBytes(sized(fields)), showBytes(sized(fields))];
  return key === '' ? value : `${key}: ${value}`;
}
