/**
 * A session with one ZooKeeper server. It implements the wire protocol directly, because it needs `sync` and must never
 * reconnect on its own. It sends no pings, so the session expires if the client pauses for the session timeout.
 */
import type { Json } from '#harness/core/model/types';
import type { Port } from '#harness/databases/family';
import { openSocket } from '../parts/socket.ts';
import type { Versioned } from '../parts/versioned.ts';

const operations = { create: 1, getData: 4, setData: 5, getChildren: 8, sync: 9, close: -11 };
/** NoNode, BadVersion and NodeExists. After these errors nothing was changed. */
const noEffectErrors = [-101, -103, -110];
const openToAll = [1, 31, 'world', 'anyone'];

/** Jute encoding: a number takes four bytes, a boolean takes one, and a string is prefixed with its length. */
type Field = number | boolean | string | Buffer;

function encode(field: Field): Buffer {
  if (typeof field === 'boolean') return Buffer.of(Number(field));
  if (typeof field !== 'number') return Buffer.concat([encode(Buffer.byteLength(field)), Buffer.from(field)]);
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(field);
  return bytes;
}

export async function openSession(address: string | Port, timeoutMs: number) {
  const { exchange, isOpen, end } = await openSocket(address);
  const send = async (...fields: readonly Field[]): Promise<Buffer> => {
    const packet = encode(Buffer.concat(fields.map(encode)));
    return (await exchange(packet, (bytes) => bytes.length >= 4 && bytes.length >= 4 + bytes.readInt32BE())).subarray(
      4,
    );
  };
  // Protocol version, last zxid seen (two words), timeout, session ID (two words), password, read-only flag.
  const accepted = await send(0, 0, 0, timeoutMs, 0, 0, Buffer.alloc(16), false);
  let sent = 0;
  const request = async (
    operation: keyof typeof operations,
    ...fields: readonly Field[]
  ): Promise<Buffer | undefined> => {
    const response = await send(++sent, operations[operation], ...fields);
    const code = response.readInt32BE(12);
    if (code !== 0 && !noEffectErrors.includes(code))
      throw new Error(`ZooKeeper ${operation} failed with error ${code}`);
    return code === 0 ? response.subarray(16) : undefined;
  };
  return {
    isOpen,
    end,
    /** The first bytes of a session's ID are its server's number, and when that has started. */
    server: accepted.toString('hex', 8, 14),
    sync: () => request('sync', '/'),
    close: () => request('close').finally(end),
    create: async (key: string, value: Json, isEphemeral = false) =>
      (await request('create', `/${key}`, JSON.stringify(value), ...openToAll, Number(isEphemeral))) !== undefined,
    /** The names of the znodes below this one, if it exists. Default: the root. */
    async children(key = ''): Promise<readonly string[]> {
      const body = (await request('getChildren', `/${key}`, false)) ?? Buffer.alloc(0);
      const names: string[] = [];
      for (let at = 4; at < body.length; at += 4 + body.readInt32BE(at))
        names.push(body.toString('utf8', at + 4, at + 4 + body.readInt32BE(at)));
      return names;
    },
    /** Version -1 matches any version. */
    set: async (key: string, value: Json, version = -1) =>
      (await request('setData', `/${key}`, JSON.stringify(value), version)) !== undefined,
    async get(key: string): Promise<(Versioned & { readonly createdZxid: number }) | undefined> {
      const body = await request('getData', `/${key}`, false);
      if (body === undefined) return undefined;
      const stat = 4 + body.readInt32BE();
      const value = JSON.parse(body.toString('utf8', 4, stat)) as Json;
      return { value, createdZxid: Number(body.readBigInt64BE(stat)), version: body.readInt32BE(stat + 32) };
    },
  };
}
