import * as fc from 'fast-check';
import { test } from 'vitest';
import { createRandom } from '#harness/core/util/random';
import { createFileContent } from './file-content.ts';

const offset = fc.nat(40);
const step = fc.oneof(
  fc.record({ write: fc.uint8Array({ minLength: 1, maxLength: 20 }), offset }),
  fc.record({ append: fc.uint8Array({ minLength: 1, maxLength: 20 }) }),
  fc.record({ truncate: offset }),
  fc.record({ sync: fc.tuple(offset, offset) }),
);

test('the sync of a range makes exactly that range durable, with the earlier truncations', async () => {
  const property = fc.property(fc.array(step), fc.boolean(), (steps, syncsAll) => {
    const content = createFileContent();
    let durable = Buffer.alloc(0);
    const unsynced = new Map<number, number>();
    let truncations: number[] = [];
    const sync = (start: number, end: number): void => {
      content.settle(content.mark(), { start, end });
      for (const length of truncations) durable = Buffer.concat([durable, Buffer.alloc(length)]).subarray(0, length);
      truncations = [];
      for (const [at, byte] of unsynced) {
        if (at < start || at >= end) continue;
        durable = Buffer.concat([durable, Buffer.alloc(Math.max(0, at + 1 - durable.length))]);
        durable[at] = byte;
        unsynced.delete(at);
      }
    };
    const write = (at: number, bytes: Uint8Array): void => {
      content.write(at, bytes);
      for (const [index, byte] of bytes.entries()) unsynced.set(at + index, byte);
    };
    for (const each of steps) {
      if ('write' in each) write(each.offset, each.write);
      else if ('append' in each) write(content.length(), each.append);
      else if ('sync' in each) sync(each.sync[0], each.sync[0] + each.sync[1]);
      else {
        content.truncate(each.truncate);
        truncations.push(each.truncate);
        for (const at of unsynced.keys()) if (at >= each.truncate) unsynced.delete(at);
      }
    }
    sync(0, syncsAll ? Number.POSITIVE_INFINITY : 0);
    content.powerCut(createRandom(1), { survive: 0, tear: 0 });
    return durable.equals(content.read());
  });
  await fc.assert(property, { numRuns: 500 });
});
