/** The smallest clients that can test the servers. Real drivers would need the simulated Node.js. */
import { createHash, createHmac, pbkdf2Sync } from 'node:crypto';
import type { Machine } from '../../programs/machine.ts';
import { openSocket, type Socket } from './session.ts';

/** Sends a command whose reply is not an array. Rejects with an error reply. */
export type RedisClient = ((...words: string[]) => Promise<string | null>) & { readonly socket: Socket };

/** Returns each row as its values joined by `|`. Rejects with the SQLSTATE and the message. */
export type PostgresClient = ((sql: string) => Promise<string[]>) & { readonly socket: Socket };

export async function connectRedis(machine: Machine, port = 6379): Promise<RedisClient> {
  const socket = await openSocket(machine, port);
  const send = async (...words: string[]): Promise<string | null> => {
    socket.write(`*${words.length}\r\n${words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`).join('')}`);
    const line = await socket.read((input) => (input.includes('\n') ? input.indexOf('\n') + 1 : undefined));
    const [type, text] = [line.toString('utf8', 0, 1), line.toString('utf8', 1, line.length - 2)];
    if (type === '-') throw new Error(text);
    if (type === '+' || type === ':') return text;
    if (text === '-1') return null;
    return (await socket.read(() => Number(text) + 2)).toString('utf8', 0, Number(text));
  };
  return Object.assign(send, { socket });
}

export async function connectPostgres(
  machine: Machine,
  { user = 'postgres', password = 'secret', database = 'postgres', port = 5432 } = {},
): Promise<PostgresClient> {
  const socket = await openSocket(machine, port);
  const send = (type: string, body: string): void => {
    const size = Buffer.alloc(4);
    size.writeInt32BE(4 + Buffer.byteLength(body));
    socket.write(Buffer.concat([Buffer.from(type), size, Buffer.from(body)]));
  };
  const authenticate = (step: number, challenge: string): void => {
    if (step === 10) send('p', `SCRAM-SHA-256\0\0\0\0\x0dn,,${scramGreeting}`);
    if (step === 11) send('p', scramProof(password, challenge));
  };
  const readUntilReady = async (): Promise<string[]> => {
    const rows: string[] = [];
    let error: Error | undefined;
    for (;;) {
      const message = await socket.read((input) => (input.length < 5 ? undefined : 1 + input.readInt32BE(1)));
      const [type, body] = [message.toString('utf8', 0, 1), message.subarray(5)];
      if (type === 'R') authenticate(body.readInt32BE(0), body.toString('utf8', 4));
      if (type === 'D') rows.push(decodeRow(body));
      if (type === 'E') error = new Error(/\0C(\w+)\0M([^\0]*)/.exec(body.toString())?.slice(1).join(' '));
      if (error !== undefined && (type === 'Z' || body.includes('VFATAL'))) throw error;
      if (type === 'Z') return rows;
    }
  };
  send('', `\0\x03\0\0user\0${user}\0database\0${database}\0\0`);
  await readUntilReady();
  const query = (sql: string): Promise<string[]> => {
    send('Q', `${sql}\0`);
    return readUntilReady();
  };
  return Object.assign(query, { socket });
}

const scramGreeting = 'n=,r=nonce';

/** RFC 5802. */
function scramProof(password: string, challenge: string): string {
  const [nonce, salt = '', iterations] = challenge.split(',').map((field) => field.slice(2));
  const hmac = (key: Buffer, text: string): Buffer => createHmac('sha256', key).update(text).digest();
  const key = hmac(pbkdf2Sync(password, Buffer.from(salt, 'base64'), Number(iterations), 32, 'sha256'), 'Client Key');
  const reply = `c=biws,r=${nonce}`;
  const signature = hmac(createHash('sha256').update(key).digest(), `${scramGreeting},${challenge},${reply}`);
  return `${reply},p=${Buffer.from(key.map((byte, i) => byte ^ (signature[i] as number))).toString('base64')}`;
}

function decodeRow(body: Buffer): string {
  const values: string[] = [];
  for (let at = 2; at < body.length;) {
    const end = at + 4 + Math.max(0, body.readInt32BE(at));
    values.push(body.toString('utf8', at + 4, end));
    at = end;
  }
  return values.join('|');
}
