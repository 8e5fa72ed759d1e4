/** Starts and inspects Consul servers. */
import type { System } from '#harness/core/model/target';
import { withSession } from '../parts/session-client.ts';
import { script, writeFile } from '../parts/shell.ts';
import { connect, isLeader } from './connection.ts';

export const port = 8500;
export const program = '/opt/consul/conda/bin/consul';
export const startAgent = `exec ${program} agent -bind "$(hostname -i)"`;

const withAgent = withSession(connect);

export const system: System = {
  image: {
    name: 'consul',
    packages: [],
    conda: ['consul=1.7.3'],
    official: {
      repositories: ['hashicorp/consul', 'consul'],
      program: '/bin/consul',
      prepare: 'install -D /bin/consul /opt/consul/conda/bin/consul',
    },
  },
  container(_, nodes) {
    const config = {
      server: true,
      bootstrap_expect: nodes.length,
      retry_join: nodes,
      retry_interval: '1s',
      data_dir: '/data/consul',
      client_addr: '0.0.0.0',
      disable_update_check: true,
      // A server retries requests internally for this long, so keep it minimal.
      performance: { raft_multiplier: 1, rpc_hold_timeout: '1ms' },
    };
    return {
      image: 'consul',
      command: script(
        writeFile('/tmp/consul.json', JSON.stringify(config)),
        `${startAgent} -config-file /tmp/consul.json`,
      ),
      ports: [port],
    };
  },
  async inspect(address) {
    const agent = await withAgent(address, ({ describe }) => describe());
    return { leads: isLeader(agent), term: Number(agent.Stats.raft?.term) };
  },
  ready: (address) => withAgent(address, ({ put }) => put('ready', true)),
};
