// Takes IDs from `incrementAndGet` of an IAtomicLong.
import { httpClient } from 'pitchpole';
import { only } from '../../kit/containers.ts';
import { cluster } from '../../kit/hazelcast/cluster.ts';

export default only(
  cluster({
    survives: 'nothing',
    electionTimeout: '5s',
    clients: { 'unique-ids': httpClient({ generate: ({ post }) => post('/increment') }) },
  }),
);
