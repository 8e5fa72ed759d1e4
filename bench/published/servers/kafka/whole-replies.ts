/**
 * A socket for kafkajs that passes on only whole replies. kafkajs 2.2.4 keeps one buffer for all sockets of a connection. Without
 * this, it threw ERR_BUFFER_OUT_OF_BOUNDS in `processData` under faults, probably after half a reply and a reconnection.
 */
import { connect, type Socket } from 'node:net';

interface Destination {
  readonly host: string;
  readonly port: number;
  onConnect(): void;
}

/** Each reply begins with the length of its rest. */
const lengthBytes = 4;
const keepAliveMs = 60_000;

export function socketOfWholeReplies({ host, port, onConnect }: Destination): Socket {
  const socket = connect({ host, port }, onConnect).setKeepAlive(true, keepAliveMs);
  const emit: (name: string, ...values: unknown[]) => boolean = socket.emit.bind(socket);
  let pending = Buffer.alloc(0);
  socket.emit = (name: string, ...values: unknown[]): boolean => {
    if (name !== 'data') return emit(name, ...values);
    pending = Buffer.concat([pending, values[0] as Buffer]);
    while (pending.length >= lengthBytes) {
      const end = lengthBytes + pending.readUInt32BE(0);
      if (pending.length < end) break;
      emit('data', pending.subarray(0, end));
      pending = pending.subarray(end);
    }
    return true;
  };
  return socket;
}
