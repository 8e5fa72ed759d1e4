/** The `hbase` target: registers in a table with two regions. Faults target the region servers. */

import { seconds } from '#harness/core/model/define';
import { defineTarget } from '../../catalogue/define.ts';
import { realSystem, staleValue, weakness } from '../parts/define.ts';
import { httpClient, request } from '../parts/http.ts';
import { between, lightLoad, rolesInOrder, underMixedFaults } from '../parts/scenarios.ts';
import { system } from './cluster.ts';

const registers = { workload: 'register', workloadOptions: { casShare: 0, keys: 2, operationsPerKey: 1000 }, rate: 20 };
const byServer = { timestamps: 'server' };

const clockSkew = weakness('hbase/clock-skew', {
  title: 'A put with a future timestamp hides later puts',
  section: 'HBase: Reference Guide, Versions',
  symptoms: "After a region server's clock is corrected, HBase acknowledges puts but reads return an earlier value.",
  causes:
    'Reads return the version with the highest timestamp. Puts that were stamped while the clock was ahead hide later ones.',
  detection: "Monitor the region servers' clock offsets, and look for cells with timestamps in the future.",
  prevention: 'Keep clocks from jumping, or have the writer supply timestamps that only increase.',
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
      detection:
        'Read recently written rows after each region reassignment, and compare them with the acknowledged puts.',
      prevention: "Keep the region servers' clocks synchronized, and treat a put that times out as possibly applied.",
      rate: 10,
      target: 'n2',
      faultSeconds: 3,
      settle: seconds(15),
      settings: byServer,
    }),
  ],
});
