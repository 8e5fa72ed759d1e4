/** The client of a primary with replicas that speak the protocol of Redis. */
import { Redis } from 'ioredis';
import type { ContractCall } from 'pitchpole';
import { waitFor } from '../wait.ts';

type Call<Input = null> = ContractCall<Input, Redis>;

export async function connect(address: string): Promise<Redis> {
  const redis = new Redis(`redis://${address}`, { retryStrategy: () => null, lazyConnect: true }).on('error', () => {});
  await redis.connect();
  return redis;
}

export async function command(address: string, name: string, ...words: (string | number)[]): Promise<string> {
  const redis = await connect(address);
  return String(await redis.call(name, ...words).finally(() => redis.disconnect()));
}

export const waitForPromotion = ({ input, address }: ContractCall<string>): Promise<void> =>
  waitFor(`${input} to become the primary`, 120, async () =>
    (await command(address(input), 'role')).startsWith('master'),
  );

/** The braces put all keys into one slot of a cluster. */
export const client = {
  open: ({ node, address }: ContractCall) => connect(address(node)),
  close: ({ session }: Call) => session.disconnect(),
  read: async ({ session, key }: Call) => JSON.parse(String(await session.get(`{a}${key}`))),
  write: ({ session, key, input }: Call<number>) => session.set(`{a}${key}`, input),
  delete: async ({ session, key }: Call) => (await session.del(`{a}${key}`)) === 1,
  isPrimary: async ({ session }: Call) => (await session.role())[0] === 'master',
};
