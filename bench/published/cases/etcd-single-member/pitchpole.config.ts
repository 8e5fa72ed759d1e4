import { defineService, log } from 'pitchpole';
import { only } from '../../kit/containers.ts';
import { member } from '../../kit/etcd.ts';

const etcd = defineService({
  name: 'service',
  nodes: 1,
  container: member,
  // `consensus` needs three nodes. The revisions of new keys are a log.
  implements: log({
    survives: 'power-loss',
    client: {
      async append({ input, post }) {
        const { header } = await post<{ header: { revision: string } }>('/v3/kv/put', {
          key: btoa(`k${input}`),
          value: btoa(input),
        });
        return Number(header.revision);
      },
      async poll({ input, post }) {
        const range = {
          key: btoa('k'),
          range_end: btoa('l'),
          min_mod_revision: input,
          sort_target: 'MOD',
          sort_order: 'ASCEND',
          limit: 500,
        };
        const { kvs = [] } = await post<{ kvs?: { value: string; mod_revision: string }[] }>('/v3/kv/range', range);
        return kvs.map(({ value, mod_revision }) => ({ offset: Number(mod_revision), value: atob(value) }));
      },
    },
  }),
});

export default only(etcd);
