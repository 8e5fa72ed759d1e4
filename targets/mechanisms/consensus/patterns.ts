/** The `consensus` target: five Raft replicas, their clients, and the failure patterns of section M5 (mechanism P5). */

import type { Json } from '#harness/core/model/types';
import { defineTarget } from '../../catalogue/define.ts';
import { workInState } from '../parts/background-work.ts';
import { consensusInvariants } from './checkers/invariants.ts';
import { appendClient, registerClient } from './client.ts';
import { consensusNode } from './consensus.ts';
import { requiredMarks } from './marks.ts';
import { deposeAndRestart } from './nemeses/depose-and-restart.ts';
import { expelMajority } from './nemeses/expel-majority.ts';
import { figureEight } from './nemeses/figure-eight.ts';
import { isolateAndRestart } from './nemeses/isolate-and-restart.ts';
import { consensusMembership } from './nemeses/membership.ts';
import { raftRaces } from './nemeses/raft-races.ts';
import { replaceMembers } from './nemeses/replace-members.ts';
import { electionStormPattern } from './patterns/election-storm.ts';
import { logCompactionPattern } from './patterns/log-compaction.ts';
import { overloadPattern } from './patterns/overload.ts';
import { quorumLossPattern } from './patterns/quorum-loss.ts';
import { splitBrainPattern } from './patterns/split-brain.ts';
import { unsyncedLogPattern } from './patterns/unsynced-log.ts';
import { reference } from './settings.ts';

const commitOf = (state: Json): number => Number((state as { readonly commit?: Json }).commit ?? 0);

export const consensus = defineTarget({
  name: 'consensus',
  kind: 'mechanism',
  faultModel: { excludes: [] },
  label: 'P5',
  worlds: ['sim', 'docker'],
  roles: (count) => Object.fromEntries(Array.from({ length: count }, (_, index) => [`n${index + 1}`, 'replica'])),
  defaultNodes: 5,
  reference,
  node: consensusNode,
  backgroundWork: [workInState('applying the log', 'applied')],
  clients: { register: registerClient, append: appendClient },
  membership: consensusMembership,
  leads(state) {
    const { role, term } = state as { readonly role?: unknown; readonly term?: unknown };
    return role === 'leader' && typeof term === 'number' ? { term } : undefined;
  },
  hasCaughtUp: (state, others) => commitOf(state) >= Math.max(0, ...others.map(commitOf)),
  invariants: consensusInvariants,
  marks: requiredMarks,
  facts: (variant) => ({ electionTimeoutMs: variant.electionTimeoutMs ?? reference.electionTimeoutMs }),
  nemeses: [isolateAndRestart, figureEight, deposeAndRestart, expelMajority, raftRaces, replaceMembers],
  patterns: [
    splitBrainPattern,
    electionStormPattern,
    logCompactionPattern,
    quorumLossPattern,
    unsyncedLogPattern,
    overloadPattern,
  ],
});
