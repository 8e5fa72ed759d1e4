/**
 * A session with one ZooKeeper server, in its own protocol: the library in JavaScript has no `sync`, and connects anew in silence.
 * It sends no pings, so it ends when its client stands still for its time-out.
 */
import type { Json } from '../../../harness/core/model/types.ts';
import { openSocket } from '../parts/socket.ts';
import type { Versioned } from '../parts/versioned.ts';

const operations = { create: 1, getData: 4, setData: 5, sync: 9, close: -11 };
/** No such node, another version, the node exists: answers, after which nothing was changed. */
const declined = [-101, -103, -110];
const openToAll = [1, 31, 'world', 'anyone'];

/** Jute: a number is four bytes, a boolean one, and a text has its length before it. */
type Field = number | boolean | string | Buffer;

function encode(field: Field): Buffer {
  if (typeof field === 'boolean') return Buffer.of(Number(field));
  if (typeof field !== 'number') return Buffer.concat([encode(Buffer.byteLength(field)), Buffer.from(field)]);
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(field);
  return bytes;
}

export async function openSession(address: string, timeoutMs: number) {
  const { exchange, isOpen, end } = await openSocket(address);
  const send = async (...fields: readonly Field[]): Promise<Buffer> => {
    const packet = encode(Buffer.concat(fields.map(encode)));
    return (await exchange(packet, (bytes) => bytes.length >= 4 && bytes.length >= 4 + bytes.readInt32BE())).subarray(
      4,
    );
  };
  // The protocol's version, the last zxid seen (two words), the time-out, the session (two words), its password, read-only.
  await send(0, 0, 0, timeoutMs, 0, 0, Buffer.alloc(16), false);
  let sent = 0;
  const ask = async (operation: keyof typeof operations, ...fields: readonly Field[]): Promise<Buffer | undefined> => {
    const answer = await send(++sent, operations[operation], ...fields);
    const code = answer.readInt32BE(12);
    if (code !== 0 && !declined.includes(code)) throw new Error(`ZooKeeper answers ${operation} with error ${code}`);
    return code === 0 ? answer.subarray(16) : undefined;
  };
  return {
    isOpen,
    end,
    sync: () => ask('sync', '/'),
    close: () => ask('close').finally(end),
    create: async (key: string, value: Json, isEphemeral = false) =>
      (await ask('create', `/${key}`, JSON.stringify(value), ...openToAll, Number(isEphemeral))) !== undefined,
    /** Version -1 is any. */
    set: async (key: string, value: Json, version = -1) =>
      (await ask('setData', `/${key}`, JSON.stringify(value), version)) !== undefined,
    async get(key: string): Promise<(Versioned & { readonly createdZxid: number }) | undefined> {
      const body = await ask('getData', `/${key}`, false);
      if (body === undefined) return undefined;
      const stat = 4 + body.readInt32BE();
      const value = JSON.parse(body.toString('utf8', 4, stat)) as Json;
      return { value, createdZxid: Number(body.readBigInt64BE(stat)), version: body.readInt32BE(stat + 32) };
    },
  };
}
