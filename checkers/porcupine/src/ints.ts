// Small arrays of integers. In V8 the making of a typed array costs more than a check of eighty operations can spend on
// twenty of them, so small ones are views into one large array.

const SLAB = 1 << 14;
const LARGEST = 1 << 11;

let slab = new Int32Array(0);
let used = SLAB;

export function ints(length: number, value = 0): Int32Array<ArrayBuffer> {
  const array = length > LARGEST ? new Int32Array(length) : cut(length);
  return value === 0 ? array : array.fill(value);
}

function cut(length: number): Int32Array<ArrayBuffer> {
  if (used + length > SLAB) {
    slab = new Int32Array(SLAB);
    used = 0;
  }
  const view = new Int32Array(slab.buffer, 4 * used, length);
  used += length;
  return view;
}

/** A copy with room for at least `least` numbers; what it has beyond the old ones is of any value. */
export function grown(array: Int32Array<ArrayBuffer>, least: number): Int32Array<ArrayBuffer> {
  const larger = ints(Math.max(least, 2 * array.length));
  larger.set(array);
  return larger;
}

/** These three are about a set of bits that begins at `words[at]`. */
export function hasBit(words: Int32Array, at: number, bit: number): boolean {
  return (((words[at + (bit >>> 5)] as number) >>> (bit & 31)) & 1) === 1;
}

export function setBit(words: Int32Array, at: number, bit: number): void {
  words[at + (bit >>> 5)] = (words[at + (bit >>> 5)] as number) | (1 << (bit & 31));
}

export function clearBit(words: Int32Array, at: number, bit: number): void {
  words[at + (bit >>> 5)] = (words[at + (bit >>> 5)] as number) & ~(1 << (bit & 31));
}
