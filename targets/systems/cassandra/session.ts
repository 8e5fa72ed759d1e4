/**
 * A connection to one node over version 4 of the native protocol. The Node.js driver is not used, because this client
 * must not reconnect on its own or leave timers running. Requests carry no timestamp, so the coordinator assigns one.
 */
import { openSocket } from '../parts/socket.ts';

const opcodes = { error: 0, startup: 1, query: 7 };
const levels = ['any', 'one', 'two', 'three', 'quorum', 'all', 'local-quorum', 'each-quorum', 'serial'];
const headerBytes = 9;
const skipMetadata = 2;
const kindOfRows = 2;

function integer(bytes: number, value: number): Buffer {
  const buffer = Buffer.alloc(bytes);
  buffer.writeUIntBE(value, 0, bytes);
  return buffer;
}

const text = (lengthBytes: number, value: string): Buffer =>
  Buffer.concat([integer(lengthBytes, Buffer.byteLength(value)), Buffer.from(value)]);

/** Returns all non-null cells, row by row, as non-negative integers. A boolean is 0 or 1. */
function cellsOf(body: Buffer): number[] {
  const cells: number[] = [];
  // Skip the result kind, the flags, the column count and the row count.
  for (let at = 16; at < body.length;) {
    const length = Math.max(0, body.readInt32BE(at));
    if (length > 0) cells.push(Number(`0x${body.toString('hex', at + 4, at + 4 + length)}`));
    at += 4 + length;
  }
  return cells;
}

export async function openSession(address: string) {
  const { exchange, isOpen, end } = await openSocket(address, 1500);
  const send = async (opcode: number, ...parts: readonly Buffer[]): Promise<Buffer> => {
    const body = Buffer.concat(parts);
    const frame = Buffer.concat([Buffer.of(4, 0, 0, 0, opcode), integer(4, body.length), body]);
    const response = await exchange(
      frame,
      (bytes) => bytes.length >= headerBytes && bytes.length >= headerBytes + bytes.readInt32BE(5),
    );
    // If a flag is set, warnings precede the result.
    if (response[4] === opcodes.error || response[1] !== 0)
      throw new Error(/[ -~]{10,}/.exec(response.toString('latin1', headerBytes))?.[0]);
    return response.subarray(headerBytes);
  };
  await send(opcodes.startup, integer(2, 1), text(2, 'CQL_VERSION'), text(2, '3.0.0'));
  const query = async (statement: string, level: string): Promise<number[]> => {
    const result = await send(
      opcodes.query,
      text(4, statement),
      integer(2, levels.indexOf(level)),
      Buffer.of(skipMetadata),
    );
    return result.readInt32BE() === kindOfRows ? cellsOf(result) : [];
  };
  return { query, isOpen, end };
}
