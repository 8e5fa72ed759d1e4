/** Each number is a key below one prefix. */
import { type Endpoint, ownName, type Session } from '#harness/databases/family';
import { open, type Status } from '../connection.ts';

/** `0` comes right after `/`. */
export const ownRange = { key: btoa(`${ownName}/`), range_end: btoa(`${ownName}0`) };

export async function connect(endpoint: Endpoint): Promise<Session> {
  const { post, end } = await open(endpoint);
  async function read(serializable: boolean): Promise<number[]> {
    const { kvs = [] } = await post<{ kvs?: readonly { key: string }[] }>('kv/range', {
      ...ownRange,
      keys_only: true,
      serializable,
    });
    return kvs.map(({ key }) => Number(atob(key).split('/').at(-1)));
  }
  return {
    prepare: async () => {},
    add: (value) => post('kv/put', { key: btoa(`${ownName}/${value}`) }),
    read: () => read(false),
    readCopy: () => read(true),
    async leads() {
      const { header, leader } = await post<Status>('maintenance/status', {});
      return leader === header.member_id;
    },
    close: end,
  };
}
