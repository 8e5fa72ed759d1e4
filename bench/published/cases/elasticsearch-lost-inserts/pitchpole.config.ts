// Inserts documents, and lists them once all copies are in service again.
import { defineService, httpClient } from 'pitchpole';
import { conda, only } from '../../kit/containers.ts';

interface Found {
  readonly hits: { readonly hits: readonly { readonly _id: string }[] };
}

// Each node has a copy of the one shard. A master needs a majority, and a silent node is given up within 3 s.
const settings = [
  'foreground=yes',
  'path.home=/data',
  'http.port=8080',
  'index.number_of_shards=1',
  'index.number_of_replicas=2',
  'discovery.zen.minimum_master_nodes=2',
  'discovery.zen.ping.multicast.enabled=false',
  'discovery.zen.ping.unicast.hosts=n1,n2,n3',
  'discovery.zen.ping_timeout=1s',
  'discovery.zen.fd.ping_timeout=1s',
  'discovery.zen.fd.ping_retries=2',
].map((setting) => `-Des.${setting}`);
const jvm = ['-Xmx200m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-cp', '/app/jars/*'];

export default only(
  defineService({
    name: 'service',
    nodes: 3,
    container: () => ({
      ...conda('java', ...jvm, ...settings, 'org.elasticsearch.bootstrap.Elasticsearch'),
      dataFolder: '/data',
    }),
    inspect: '/_cluster/health?local=true',
    formed: (states) => Object.values(states).every((state) => state.number_of_nodes === 3),
    survives: 'nothing',
    electionTimeout: '3s',
    clients: {
      deliveries: httpClient({
        add: ({ input, put }) => put(`/test/number/${input}`, {}),
        async read({ get, post }) {
          await get('/_cluster/health?wait_for_status=green&wait_for_nodes=3');
          await post('/test/_refresh');
          const { hits } = await post<Found>('/test/_search', { size: 100_000, fields: [] });
          return hits.hits.map(({ _id }) => Number(_id));
        },
      }),
    },
  }),
);
