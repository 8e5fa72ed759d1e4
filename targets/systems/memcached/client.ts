/** An application that keeps registers in a database and caches them: it fills the cache on a miss, and deletes there after a write. */
import type { Json } from '../../../harness/core/model/types.ts';
import { type Asked, clientsOf, Refusal, standStill } from '../parts/actions.ts';
import { request } from '../parts/http.ts';
import { openSocket, type Socket } from '../parts/socket.ts';

export const databaseNode = 'n2';
const placeholder = 'filling';

/** One command of the text protocol. */
export async function send({ exchange }: Socket, command: string): Promise<string> {
  const answer = String(
    await exchange(`${command}\r\n`, (received) => /^(?!VALUE).*\r\n$|END\r\n$/.test(String(received))),
  ).trim();
  if (answer.includes('ERROR')) throw new Error(answer);
  return answer;
}

async function cached(
  socket: Socket,
  key: string,
): Promise<{ readonly text: string; readonly token: string } | undefined> {
  const [, token, text = ''] = /^VALUE .* (\d+)\r\n(.*)/.exec(await send(socket, `gets ${key}`)) ?? [];
  return token === undefined ? undefined : { text, token };
}

/** A placeholder that a writer deletes as it would a value: then the fill fails (Nishtala et al., NSDI 2013). */
async function lease(socket: Socket, { key, cluster }: Asked): Promise<string> {
  const own = `${placeholder}-${cluster.process}`;
  await send(socket, `add ${key} 0 2 ${own.length}\r\n${own}`);
  const found = await cached(socket, key);
  if (found?.text !== own) throw new Refusal('another client fills it');
  return found.token;
}

export const cacheAsideClient = clientsOf((address) => openSocket(address))({
  async read(socket, asked) {
    const { key, cluster, variant } = asked;
    const found = await cached(socket, key);
    if (found !== undefined && !found.text.startsWith(placeholder)) return JSON.parse(found.text) as Json;
    const token = variant.leases === true ? await lease(socket, asked) : undefined;
    const value = await request(cluster.address(databaseNode), `/value/${key}`);
    await standStill(cluster, cluster.random.unit() * Number(variant.fillMs));
    const entry = `${key} 0 0 ${String(value).length}`;
    await send(socket, `${token === undefined ? `set ${entry}` : `cas ${entry} ${token}`}\r\n${value}`);
    return value;
  },
  async write(socket, { key, input, cluster }) {
    await request(cluster.address(databaseNode), `/value/${key}/${input}`);
    await send(socket, `delete ${key}`);
  },
});
