/** The `replication` target: a primary with replicas, their clients, and the failure patterns of M2 (mechanism P2). */
import { defineTarget } from '../../catalogue/define.ts';
import { workInState } from '../parts/background-work.ts';
import { field, numberField } from '../parts/fields.ts';
import { appendClient, registerClient } from './client.ts';
import { stagedFailovers } from './nemeses/staged-failovers.ts';
import { asyncLoss } from './patterns/async-loss.ts';
import { lagSpike } from './patterns/lag-spike.ts';
import { replicaDrift } from './patterns/replica-drift.ts';
import { splitBrain } from './patterns/split-brain.ts';
import { replicationNode } from './replication.ts';
import { reference, settingsOf } from './settings.ts';

export const replication = defineTarget({
  name: 'replication',
  kind: 'mechanism',
  faultModel: { excludes: [] },
  label: 'P2',
  worlds: ['sim', 'docker'],
  roles: (count) => Object.fromEntries(Array.from({ length: count }, (_, index) => [`n${index + 1}`, 'replica'])),
  defaultNodes: 3,
  reference,
  node: replicationNode,
  backgroundWork: [workInState('replication', 'durable')],
  clients: { register: registerClient, append: appendClient },
  leads: (state) => (field(state, 'role') === 'primary' ? { term: numberField(state, 'epoch', 0) } : undefined),
  /** A wiped node votes again only after it has caught up. */
  hasCaughtUp: (state, others) =>
    ['primary', 'replica'].includes(String(field(state, 'role'))) &&
    others.every((other) => numberField(state, 'length', 0) >= numberField(other, 'visible', 0)),
  facts: (variant) => ({ electionTimeoutMs: settingsOf(variant).leaseMs }),
  nemeses: [stagedFailovers],
  patterns: [lagSpike, splitBrain, replicaDrift, asyncLoss],
});
