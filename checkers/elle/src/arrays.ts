// Allocates the typed arrays whose size grows with the history.
//
// V8 collects the whole heap after every 64 MB of new ArrayBuffers. With a million transactions in the heap, that takes a tenth
// of the check's time and frees almost nothing. It does not count SharedArrayBuffers, so large arrays use those where they exist.

const isLarge = (bytes: number): boolean => bytes >= 2 ** 20 && typeof SharedArrayBuffer === 'function';

export const int32s = (length: number): Int32Array =>
  isLarge(4 * length) ? new Int32Array(new SharedArrayBuffer(4 * length)) : new Int32Array(length);

export const uint8s = (length: number): Uint8Array =>
  isLarge(length) ? new Uint8Array(new SharedArrayBuffer(length)) : new Uint8Array(length);
