import assert from 'node:assert';
import { only } from '../../kit/containers.ts';
import { compact } from '../../kit/etcd/compact.ts';
import { cluster } from '../../kit/etcd.ts';

export default only(
  cluster({
    async maintain(call) {
      await compact(call);
      await call.post('/v3/maintenance/defragment', {});
    },
    async transfer({ input, post }) {
      const { members } = await post<{ members: { ID: string; name: string }[] }>('/v3/cluster/member/list', {});
      const successor = members.find(({ name }) => name === input);
      assert(successor, `${input} is not a member`);
      await post('/v3/maintenance/transfer-leadership', { targetID: successor.ID });
    },
  }),
);
