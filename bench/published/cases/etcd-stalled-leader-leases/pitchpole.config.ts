// A lock is a key that is created with a lease.
import { lock } from 'pitchpole';
import { only } from '../../kit/containers.ts';
import { threeMembers } from '../../kit/etcd.ts';

export default only(
  threeMembers(
    lock({
      lease: '3s',
      freedWithin: '4s',
      survives: 'power-loss',
      failsOver: true,
      electionTimeout: '2s',
      tokens: true,
      client: {
        async acquire({ key, input, post }) {
          const { ID } = await post<{ ID: string }>('/v3/lease/grant', { TTL: 3 });
          const { succeeded, header } = await post<{ succeeded?: true; header: { revision: string } }>('/v3/kv/txn', {
            compare: [{ key: btoa(key), target: 'CREATE', create_revision: 0 }],
            success: [{ request_put: { key: btoa(key), value: btoa(`${input.owner}`), lease: ID } }],
          });
          return succeeded === true && { id: ID, token: Number(header.revision) };
        },
        async renew({ input, post }) {
          const { result } = await post<{ result: { TTL?: string } }>('/v3/lease/keepalive', { ID: input.id });
          return result.TTL !== undefined;
        },
        release: ({ input, post }) => post('/v3/kv/lease/revoke', { ID: input.id }),
      },
    }),
  ),
);
