/** The `consul` target: registers in Consul's key-value store. */
import { defineTarget } from '../../catalogue/define.ts';
import { realSystem, reportedLeader } from '../parts/define.ts';
import { raftPatterns } from '../parts/raft.ts';
import { allOfRole } from '../parts/scenarios.ts';
import { registerClient, replicaClient } from './client.ts';
import { system } from './cluster.ts';
import { configuration } from './configuration/index.ts';

export const consul = defineTarget({
  ...realSystem,
  name: 'consul',
  roles: allOfRole('server'),
  defaultNodes: 3,
  reference: { reads: 'consistent' },
  system,
  configuration,
  clients: { register: registerClient, 'replicated-set': replicaClient },
  leads: reportedLeader,
  patterns: raftPatterns('consul', {
    section: 'Consul: HTTP API, Consistency Modes',
    prevention:
      'Read with `?consistent` if a result must be current, and use `?stale` only if old values are acceptable.',
    flaws: { stale: { about: 'reads with `?stale`', switches: { reads: 'stale' } } },
  }),
});
