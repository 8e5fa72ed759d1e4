// Int32Array helpers. Allocating typed arrays would dominate the check of a short history in V8, so small arrays are
// views into a shared slab.

const SLAB = 1 << 14;
const MAX_VIEW_LENGTH = 1 << 11;

let slab = new Int32Array(0);
let used = SLAB;

export function ints(length: number, value = 0): Int32Array<ArrayBuffer> {
  const array = length > MAX_VIEW_LENGTH ? new Int32Array(length) : allocate(length);
  return value === 0 ? array : array.fill(value);
}

function allocate(length: number): Int32Array<ArrayBuffer> {
  if (used + length > SLAB) {
    slab = new Int32Array(SLAB);
    used = 0;
  }
  const view = new Int32Array(slab.buffer, 4 * used, length);
  used += length;
  return view;
}

/** Returns a copy with room for at least `minLength` numbers. The added elements are unspecified. */
export function grown(array: Int32Array<ArrayBuffer>, minLength: number): Int32Array<ArrayBuffer> {
  const larger = ints(Math.max(minLength, 2 * array.length));
  larger.set(array);
  return larger;
}

/** `hasBit`, `setBit` and `clearBit` operate on a bit set that starts at `words[at]`. */
export function hasBit(words: Int32Array, at: number, bit: number): boolean {
  return (((words[at + (bit >>> 5)] as number) >>> (bit & 31)) & 1) === 1;
}

export function setBit(words: Int32Array, at: number, bit: number): void {
  words[at + (bit >>> 5)] = (words[at + (bit >>> 5)] as number) | (1 << (bit & 31));
}

export function clearBit(words: Int32Array, at: number, bit: number): void {
  words[at + (bit >>> 5)] = (words[at + (bit >>> 5)] as number) & ~(1 << (bit & 31));
}
