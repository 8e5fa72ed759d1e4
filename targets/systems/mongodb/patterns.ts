/** The `mongodb` target: a replica set. */

import { seconds } from '#harness/core/model/define';
import { defineTarget } from '../../catalogue/define.ts';
import { clientsOf } from '../parts/actions.ts';
import { killAll } from '../parts/crashes.ts';
import { realSystem, reportedLeader, weakness } from '../parts/define.ts';
import { withTimeout } from '../parts/library.ts';
import { followingPrimary } from '../parts/probes.ts';
import { allOfRole, between, isolating, lightLoad, underMixedFaults } from '../parts/scenarios.ts';
import { connect, system } from './cluster.ts';

const timeoutMs = 2000;

/** Each member of a set is one document. A read returns the server's own copy. */
const setClient = clientsOf(connect)({
  add({ client }, { key, input, variant }) {
    const writeConcern = { w: variant.w === 'majority' ? ('majority' as const) : Number(variant.w) };
    return withTimeout(client.db('test').collection(key).insertOne({ input }, { writeConcern }), timeoutMs);
  },
  async read({ client }, { key }) {
    const found = await withTimeout(client.db('test').collection(key).find().toArray(), timeoutMs);
    return found.map(({ input }) => input);
  },
});

const rolledBack = weakness('mongodb/lost-at-failover', {
  title: 'A former primary rolls back writes that it had acknowledged',
  section: 'MongoDB: Rollbacks During Replica Set Failover',
  symptoms: 'Acknowledged documents are missing after a failover.',
  causes:
    'With `w: 1`, a primary acknowledges a write that no secondary has. If it is replaced, it rolls that write back.',
  detection: "Look for files in the `rollback` folder of the former primary's data.",
  prevention: "Write with `w: 'majority'`, which is the default of most replica sets since MongoDB 5.0.",
  scenario: {
    ...lightLoad,
    workload: 'set',
    workloadOptions: { readShare: 0 },
    duration: seconds(14),
    settle: seconds(5),
    faults: [between(2, 10, 'partition', { ...isolating('primary'), patienceMs: 5000 })],
  },
  expect: ['lost-write'],
  flaws: { 'one-copy': { about: 'writes with `w: 1`', switches: { w: 1 } } },
});

export const mongodb = defineTarget({
  ...realSystem,
  name: 'mongodb',
  roles: allOfRole('server'),
  defaultNodes: 3,
  reference: { w: 'majority' },
  system,
  clients: { set: followingPrimary(setClient), 'replicated-set': followingPrimary(setClient) },
  leads: reportedLeader,
  patterns: [
    rolledBack,
    underMixedFaults('mongodb', {
      invariant: 'the set keeps every write that a majority has acknowledged',
      detection: 'Read the collection after each election, and compare it with the acknowledged writes.',
      prevention: "Write with `w: 'majority'`, and treat a write that ends in a timeout as possibly applied.",
      workload: 'set',
      workloadOptions: { readShare: 0 },
      target: 'primary',
      faultSeconds: 6,
      controls: [killAll({ times: 2, rate: 50 })],
    }),
  ],
});
