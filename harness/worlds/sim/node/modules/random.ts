/** The random functions of `node:crypto`, on the process's seeded stream. */
import crypto from 'node:crypto';
import { boundEarly } from '#harness/worlds/common/late-binding';
import type { Runtime } from '../process.ts';
import { nodeError } from '../replace.ts';
import { withCallback } from './thread-pool.ts';

type Bytes = ArrayBufferView | ArrayBuffer;

// Captured before `realm/client-imports.ts` makes it lead to the simulated one.
const realRandomFill = boundEarly(crypto.randomFillSync);

export function createRandomFunctions(owner: Runtime) {
  const { random } = owner.machine;

  const randomFillSync = <T extends Bytes>(target: T, offset = 0, size?: number): T => {
    // The real function checks the arguments.
    realRandomFill(target as Uint8Array, offset, size);
    const unit = 'BYTES_PER_ELEMENT' in target ? Number(target.BYTES_PER_ELEMENT) : 1;
    const all = ArrayBuffer.isView(target)
      ? new Uint8Array(target.buffer, target.byteOffset, target.byteLength)
      : new Uint8Array(target);
    const bytes = all.subarray(offset * unit, size === undefined ? undefined : (offset + size) * unit);
    for (let i = 0, word = 0; i < bytes.length; i++, word >>>= 8) {
      if (i % 4 === 0) word = random.unit() * 2 ** 32;
      bytes[i] = word;
    }
    return target;
  };

  const bytesOf = (size: number): Buffer => randomFillSync(Buffer.alloc(size));

  const randomInt = (first: number, second?: number): number => {
    const [min, max] = second === undefined ? [0, first] : [first, second];
    if (!Number.isSafeInteger(min) || !Number.isSafeInteger(max)) {
      throw nodeError(TypeError, 'ERR_INVALID_ARG_TYPE', 'The "min" and "max" arguments must be safe integers.');
    }
    if (max <= min) throw nodeError(RangeError, 'ERR_OUT_OF_RANGE', 'The value of "max" must be greater than "min".');
    return random.int(min, max - 1);
  };

  const uuid = (version: 4 | 7): string => {
    const bytes = bytesOf(16);
    if (version === 7) bytes.writeUIntBE(owner.clock.nowMs(), 0, 6);
    bytes.writeUInt8((bytes.readUInt8(6) & 0x0f) | (version << 4), 6);
    bytes.writeUInt8((bytes.readUInt8(8) & 0x3f) | 0x80, 8);
    return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
  };

  return {
    bytesOf,
    randomUUID: () => uuid(4),
    randomUUIDv7: () => uuid(7),
    randomFillSync,
    getRandomValues: <T extends Bytes>(target: T): T => randomFillSync(target),
    randomBytes: withCallback(owner, bytesOf),
    randomFill: withCallback(owner, randomFillSync),
    randomInt: withCallback(owner, randomInt),
  };
}
