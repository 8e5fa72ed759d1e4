/** The `hbase` target: registers in a table with two regions. Faults target the region servers. */
import { defineTarget, seconds } from '../../../harness/core/model/define.ts';
import { realSystem, staleValue, weakness } from '../parts/define.ts';
import { httpClient, request } from '../parts/http.ts';
import { between, lightLoad, rolesInOrder, underMixedFaults } from '../parts/scenarios.ts';
import { system } from './cluster.ts';

const registers = { workload: 'register', workloadOptions: { casShare: 0, keys: 2, operationsPerKey: 1000 }, rate: 20 };
const byServer = { timestamps: 'server' };

const clockSkew = weakness('hbase/clock-skew', {
  title: 'A put with a future timestamp hides later puts',
  section: 'HBase: Reference Guide, Versions',
  symptoms: 'Acknowledged puts are not read after a clock was set right',
  causes: 'The highest timestamp wins, and it is taken from the clock of the region server',
  prevention: 'Timestamps of the writer that only grow, or clocks that never go back',
  scenario: {
    ...lightLoad,
    ...registers,
    nodes: 2,
    duration: seconds(7),
    faults: [between(1, 4, 'clock', { target: 'n2', offsetMs: 10_000, direction: 'forwards' })],
  },
  expect: staleValue,
  flaws: { 'server-time': { about: 'the region server assigns the timestamp of each put', switches: byServer } },
});

export const hbase = defineTarget({
  ...realSystem,
  name: 'hbase',
  roles: rolesInOrder('master', 'region-server'),
  clientRole: 'master',
  defaultNodes: 3,
  reference: { timestamps: 'client' },
  system,
  clients: {
    register: httpClient({
      read: ({ address }, { key }) => request(address, `/read/${key}`),
      write: ({ address }, { key, input, variant }) => request(address, `/write/${key}/${input}/${variant.timestamps}`),
    }),
  },
  patterns: [
    clockSkew,
    underMixedFaults('hbase', {
      ...registers,
      invariant: 'registers are linearizable if clocks agree',
      rate: 10,
      target: 'n2',
      faultSeconds: 3,
      settle: seconds(15),
      settings: byServer,
    }),
  ],
});
