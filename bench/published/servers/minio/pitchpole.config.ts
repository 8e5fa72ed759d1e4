// MinIO with one drive on each of three nodes. The bucket is public, so that the load needs no signatures.
import { defineService, quorum } from 'pitchpole';
import { only, s3Request, started, textOf } from '../kit.ts';

const root = { id: 'minioadmin', secret: 'minioadmin' };
const policy = {
  Version: '2012-10-17',
  Statement: [
    { Effect: 'Allow', Principal: '*', Action: 's3:*', Resource: ['arn:aws:s3:::test', 'arn:aws:s3:::test/*'] },
  ],
};

export default only(
  defineService({
    name: 'service',
    nodes: 3,
    container: started(import.meta.url, 9000),
    health: '/minio/health/cluster',
    async assemble({ n1 }) {
      await textOf(s3Request(root, 'PUT', String(n1), '/test'), 409);
      await textOf(s3Request(root, 'PUT', String(n1), '/test', 'policy=', JSON.stringify(policy)));
      return 'the bucket is public';
    },
    implements: quorum({
      replicas: 3,
      readQuorum: 2,
      writeQuorum: 2,
      consistency: 'read-after-write',
      survives: 'kill',
      client: {
        write: ({ key, input, put }) => put(`/test/${key}`, input),
        read: async ({ key, get }) => JSON.parse(String(await get(`/test/${key}`))),
      },
    }),
  }),
);
