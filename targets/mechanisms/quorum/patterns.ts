/**
 * The `quorum` target: five nodes that each store every key, their clients, and the failure patterns of M6 (mechanism
 * P6).
 */
import { defineTarget } from '../../catalogue/define.ts';
import { workInMetric } from '../parts/background-work.ts';
import { field } from '../parts/fields.ts';
import { registerClient, setClient } from './client.ts';
import { divergence, lostUpdate } from './patterns/convergence.ts';
import { insufficientReplicas } from './patterns/insufficient-replicas.ts';
import { sloppyQuorum } from './patterns/sloppy-quorum.ts';
import { quorumNode } from './quorum.ts';
import { reference } from './settings.ts';

export const quorum = defineTarget({
  name: 'quorum',
  kind: 'mechanism',
  faultModel: { excludes: [] },
  label: 'P6',
  worlds: ['sim', 'docker'],
  roles: (count) => Object.fromEntries(Array.from({ length: count }, (_, index) => [`n${index + 1}`, 'replica'])),
  defaultNodes: 5,
  reference,
  node: quorumNode,
  backgroundWork: [workInMetric('anti-entropy', 'quorum_anti_entropy_rounds_total')],
  clients: { register: registerClient, set: setClient },
  hasCaughtUp: (state) => field(state, 'role') === 'replica',
  patterns: [insufficientReplicas, sloppyQuorum, lostUpdate, divergence],
});
