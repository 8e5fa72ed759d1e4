import { SimulatedHandle } from './handle.ts';
import type { NativeRequest } from './internals.ts';

/** Node.js may pass no request, and then expects one as the result if the write has to wait. */
export type WriteRequest = NativeRequest | null;
export type WriteResult = NativeRequest | number;

/** Reduces the many write methods of a native stream to one. */
export abstract class WritableHandle extends SimulatedHandle {
  abstract writeBuffer(request: WriteRequest, bytes: Uint8Array): WriteResult;

  writeUtf8String(request: WriteRequest, text: string): WriteResult {
    return this.writeBuffer(request, Buffer.from(text));
  }

  writeLatin1String(request: WriteRequest, text: string): WriteResult {
    return this.writeBuffer(request, Buffer.from(text, 'latin1'));
  }

  writeAsciiString(request: WriteRequest, text: string): WriteResult {
    return this.writeLatin1String(request, text);
  }

  writeUcs2String(request: WriteRequest, text: string): WriteResult {
    return this.writeBuffer(request, Buffer.from(text, 'ucs2'));
  }

  /** Unless `areBuffers` is set, each chunk is followed by its encoding. */
  writev(request: WriteRequest, chunks: readonly (Uint8Array | string)[], areBuffers: boolean): WriteResult {
    const parts: Uint8Array[] = [];
    for (let index = 0; index < chunks.length; index += areBuffers ? 1 : 2) {
      const chunk = chunks[index] as Uint8Array | string;
      parts.push(typeof chunk === 'string' ? Buffer.from(chunk, chunks[index + 1] as BufferEncoding) : chunk);
    }
    return this.writeBuffer(request, Buffer.concat(parts));
  }
}
