/** Each number is a key below one prefix. */
import { type Endpoint, ownName, type Session } from '#harness/databases/family';
import { isLeader, open } from '../connection.ts';

export async function connect(endpoint: Endpoint): Promise<Session> {
  const { put, keysIn, describe, end } = open(endpoint);
  return {
    prepare: async () => {},
    async add(value) {
      if (!(await put(`${ownName}/${value}`))) throw new Error('it was not stored');
    },
    read: async () => (await keysIn(ownName, 'consistent')).map(Number),
    readCopy: async () => (await keysIn(ownName, 'stale')).map(Number),
    leads: async () => isLeader(await describe()),
    close: end,
  };
}
