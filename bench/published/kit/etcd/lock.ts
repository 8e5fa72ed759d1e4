// The lock service of etcd, through its JSON gateway: take a lease, and wait for the lock. etcd looks for expired leases twice a second.
import { lock } from 'pitchpole';

const leaseOf = (id: unknown): string => BigInt(`0x${atob(`${id}`).split('/')[1]}`).toString();

export const lockService = lock({
  lease: '3s',
  survives: 'power-loss',
  freedWithin: '4s',
  failsOver: true,
  electionTimeout: '2s',
  client: {
    async acquire({ key, post }) {
      const { ID } = await post<{ ID: string }>('/v3/lease/grant', { TTL: 3 });
      return { id: (await post<{ key: string }>('/v3/lock/lock', { name: btoa(key), lease: ID })).key };
    },
    async renew({ input, post }) {
      return (
        (await post<{ result: { TTL?: string } }>('/v3/lease/keepalive', { ID: leaseOf(input.id) })).result.TTL !==
        undefined
      );
    },
    release: ({ input, post }) => post('/v3/lease/revoke', { ID: leaseOf(input.id) }),
  },
});
