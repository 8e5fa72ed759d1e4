/** Turns the bytes of a MongoDB document into a value that gives the same bytes again. */
import { library } from '#harness/service/library';

const types = { document: 3, array: 4 };
const lengthBytes = 4;

/** A map, because an object would move the fields whose names are numbers. `replace` gets each name and each string. */
export function documentOf(bytes: Buffer, replace = (text: string): string => text): Map<string, unknown> {
  const { BSON } = library<typeof import('mongodb')>('mongodb');
  const document = new Map<string, unknown>();
  for (const [type, nameAt, nameLength, at, length] of BSON.onDemand.parseToElements(bytes)) {
    const name = replace(bytes.toString('utf8', nameAt, nameAt + nameLength));
    const content = bytes.subarray(at, at + length);
    if (type === types.document) document.set(name, documentOf(content, replace));
    else if (type === types.array) document.set(name, [...documentOf(content, replace).values()]);
    else {
      const alone = Buffer.concat([
        Buffer.alloc(lengthBytes),
        Buffer.of(type),
        Buffer.from('value\0'),
        content,
        Buffer.of(0),
      ]);
      alone.writeInt32LE(alone.length);
      const { value } = BSON.deserialize(alone, { promoteValues: false, bsonRegExp: true });
      document.set(name, typeof value === 'string' ? replace(value) : value);
    }
  }
  return document;
}
