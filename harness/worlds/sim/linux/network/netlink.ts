/** The requests and answers of netlink(7). */
import { Errno, ints, Missing, roundUp, struct } from '../abi.ts';
import type { System } from '../system.ts';

export interface NetlinkRequest {
  readonly type: number;
  /** Whether it asks for a list. */
  readonly isDump: boolean;
  /** Padded with zeros, so that a short one can be read too. */
  readonly body: Buffer;
  message(type: number, ...parts: readonly Uint8Array[]): Buffer;
}

/** Returns the datagrams of an answer, without the one that ends a list. Throws an `Errno` to fail. */
export type NetlinkProtocol = (request: NetlinkRequest) => Buffer[];

const Message = { error: 2, done: 3 };
const Flag = { multipart: 2, wantsAcknowledgement: 4, dump: 0x300 };
const headerSize = 16;
const paddedSize = 64;

const encodeHeader = struct(headerSize, { size: [0, 4], type: [4, 2], flags: [6, 2], sequence: [8, 4], port: [12, 4] });
const encodeAttribute = struct(4, { size: [0, 2], type: [2, 2] });

export const attribute = (type: number, value: Uint8Array): Buffer =>
  Buffer.concat([encodeAttribute({ size: 4 + value.length, type }), value], 4 + roundUp(value.length, 4));

export function findAttribute(attributes: Buffer, type: number): Buffer | undefined {
  for (let rest = attributes; rest.length >= 4 && rest.readUInt16LE(0) >= 4;) {
    const size = rest.readUInt16LE(0);
    if (rest.readUInt16LE(2) === type) return rest.subarray(4, size);
    rest = rest.subarray(roundUp(size, 4));
  }
  return undefined;
}

/** Returns the datagrams that answer the requests in one datagram. */
export function answerNetlink(system: System, port: number, datagram: Buffer, protocol: NetlinkProtocol): Buffer[] {
  const answers: Buffer[] = [];
  for (let rest = datagram; rest.length >= headerSize;) {
    const size = rest.readUInt32LE(0);
    if (size < headerSize || size > rest.length) break;
    answers.push(...answerOne(system, port, rest.subarray(0, size), protocol));
    rest = rest.subarray(roundUp(size, 4));
  }
  return answers;
}

function answerOne(system: System, port: number, bytes: Buffer, protocol: NetlinkProtocol): Buffer[] {
  const [type, flags, sequence] = [bytes.readUInt16LE(4), bytes.readUInt16LE(6), bytes.readUInt32LE(8)];
  const isDump = (flags & Flag.dump) !== 0;
  const message: NetlinkRequest['message'] = (kind, ...parts) => {
    const body = Buffer.concat(parts);
    const isPart = isDump && kind !== Message.error;
    const header = { size: headerSize + body.length, type: kind, flags: isPart ? Flag.multipart : 0, sequence, port };
    return Buffer.concat([encodeHeader(header), body]);
  };
  try {
    const body = Buffer.concat([bytes.subarray(headerSize)], Math.max(paddedSize, bytes.length - headerSize));
    const answers = protocol({ type, isDump, body, message });
    if (isDump) return [...answers, message(Message.done, ints(0))];
    if (!(flags & Flag.wantsAcknowledgement)) return answers;
    return [...answers, message(Message.error, ints(0), bytes.subarray(0, headerSize))];
  } catch (error) {
    if (!(error instanceof Errno)) throw error;
    if (error instanceof Missing) system.gaps.missingCall('sendto', error.detail);
    return [message(Message.error, ints(-error.number), bytes)];
  }
}
