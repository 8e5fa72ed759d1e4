/**
 * The bytes of a file, in chunks. Unwritten bytes read as zeros and take no memory, so a database can preallocate
 * gigabytes.
 */

export const chunkSize = 256 * 1024;
const smallestChunk = 1024;
/** Nothing ever writes to it. */
const zeros = new Uint8Array(4 * chunkSize);

export class SparseBytes {
  length = 0;
  /** The size of all chunks, including shared ones. */
  footprint = 0;
  /** Has holes. A chunk grows by doubling, and all bytes past `length` are 0. */
  private chunks: Uint8Array[] = [];
  /** The indexes of the chunks that a copy may also have. They are copied before they change. */
  private shared: Set<number> | undefined;

  /** Returns a copy. */
  read(start: number, wantedEnd: number): Uint8Array {
    const end = Math.min(wantedEnd, this.length);
    const result = new Uint8Array(Math.max(0, end - start));
    for (let at = start; at < end;) {
      const within = at % chunkSize;
      const chunk = this.chunks[(at - within) / chunkSize];
      if (chunk !== undefined) result.set(chunk.subarray(within, within + end - at), at - start);
      at += chunkSize - within;
    }
    return result;
  }

  /**
   * Like `read`, but it may be no copy. It is valid until the next change, or for good if a `prefix` came just before.
   */
  view(start: number, wantedEnd: number): Uint8Array {
    const within = start % chunkSize;
    const size = Math.min(wantedEnd, this.length) - start;
    const chunk = this.chunks[(start - within) / chunkSize];
    const isInChunk = chunk !== undefined && size > 0 && within + size <= chunk.length;
    if (isInChunk) return chunk.subarray(within, within + size);
    return size > 0 && size <= zeros.length && this.isHole(start, size)
      ? zeros.subarray(0, size)
      : this.read(start, wantedEnd);
  }

  write(offset: number, bytes: Uint8Array): void {
    for (let done = 0; done < bytes.length;) {
      const within = (offset + done) % chunkSize;
      const size = Math.min(bytes.length - done, chunkSize - within);
      const index = (offset + done - within) / chunkSize;
      const part = size === bytes.length ? bytes : bytes.subarray(done, done + size);
      // Databases fill a new file with zeros.
      const changesNothing = this.chunks[index] === undefined && isAllZeros(part);
      if (!changesNothing) this.reserve(index, within + size).set(part, within);
      done += size;
    }
    this.length = Math.max(this.length, offset + bytes.length);
  }

  resize(length: number): void {
    if (length < this.length) {
      const last = Math.floor(length / chunkSize);
      this.footprint -= this.chunks.splice(last + 1).reduce((sum, chunk) => sum + chunk.length, 0);
      if (this.chunks[last] !== undefined) this.reserve(last, 0).fill(0, length % chunkSize);
    }
    this.length = length;
  }

  /** A copy of the first `length` bytes. */
  prefix(length: number): SparseBytes {
    const copy = new SparseBytes();
    copy.chunks = this.chunks.slice();
    this.shared = new Set(this.chunks.flatMap((_, index) => index));
    copy.shared = new Set(this.shared);
    copy.length = this.length;
    copy.footprint = this.footprint;
    copy.resize(length);
    return copy;
  }

  /** The parts that may be other than zero, with their offsets. They are no copies. */
  extents(): (readonly [number, Uint8Array])[] {
    return this.chunks.flatMap((chunk, index) => [
      [index * chunkSize, chunk.subarray(0, this.length - index * chunkSize)] as const,
    ]);
  }

  private isHole(start: number, size: number): boolean {
    const range = this.chunks.slice(Math.floor(start / chunkSize), Math.ceil((start + size) / chunkSize));
    return range.every((chunk) => chunk === undefined);
  }

  private reserve(index: number, size: number): Uint8Array {
    const chunk = this.chunks[index];
    const isShared = this.shared?.delete(index) === true;
    const isLargeEnough = chunk !== undefined && chunk.length >= size;
    if (isLargeEnough && !isShared) return chunk;
    const grown = new Uint8Array(
      isLargeEnough ? chunk.length : Math.min(chunkSize, Math.max(size, 2 * (chunk?.length ?? 0), smallestChunk)),
    );
    if (chunk !== undefined) grown.set(chunk);
    this.chunks[index] = grown;
    this.footprint += grown.length - (chunk?.length ?? 0);
    return grown;
  }
}

const isAllZeros = (bytes: Uint8Array): boolean => Buffer.compare(bytes, zeros.subarray(0, bytes.length)) === 0;
