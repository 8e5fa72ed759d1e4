/** Generated histories of a database. */

import { containerUses } from '#harness/core/model/database';
import type { NodeId } from '#harness/core/model/types';
import { without } from '#harness/core/util/groups';
import { type FaultChoice, isolating, onEach } from '../../search/faults.ts';
import type { Generation, Replicas } from '../../search/generation.ts';
import { nemesesOfReplicas } from '../../search/moves.ts';
import { runSearch } from '../../search/search.ts';
import { type Aim, untested } from '../../search/witnesses/aims.ts';
import type { ScenarioDefinition } from '../parts/definition.ts';
import { clientsOf } from './clients.ts';
import { type Database, groupsOf, type Promises, serversOf } from './options.ts';
import { claimsIn } from './rules/roles.ts';
import { failoverLimitOf, isolateLeader, killLeader } from './scenarios/failovers.ts';
import { type Stage, tuningOf, whileWriting } from './scenarios/stage.ts';
import { awaitFormed, begin, insistingFor, settle } from './settle.ts';

/** Each audit reads all numbers, so there must not be too many. */
const rate = 30;

export const generated = (database: Database): ScenarioDefinition<Promises> => ({
  name: 'generated',
  about: 'Writes meet drawn rounds of overlapping outages, delayed messages and crashes at file operations.',
  plan: () => ({
    ...tuningOf(database),
    settings: containerUses.disks,
    nemeses: [...nemesesOfReplicas, 'crash-point', 'kill', 'power'],
    duration: 0,
    async steps(controls) {
      const clients = clientsOf(controls, database);
      const stopFollowing = clients.followRoles();
      await begin(controls, database, clients);
      return runSearch(controls, generationOf({ ...controls, database, clients })).finally(stopFollowing);
    },
  }),
});

function generationOf(stage: Stage): Generation {
  const { database, clients, cluster, send } = stage;
  const servers = serversOf(database);
  const hasFailovers = database.failover === 'automatic';
  return {
    operate: (client) => send(clients.addAt(client)),
    rate,
    reactsWithin: database.detectsWithin,
    faults: [
      ...onEach(stage, crashesOf(database), cluster.nodes.length > 1 ? ['all', ...servers] : servers),
      ...onEach(stage, ['pause'], servers),
      ...isolating(stage, servers),
      ...(hasFailovers ? failovers(stage) : []),
    ],
    aims: hasFailovers && database.leaderName !== undefined ? [failover] : [],
    hooks: [],
    replicas: database.members.length > 1 ? replicasOf(stage) : undefined,
    crashes: { targets: () => ['all', ...servers], nemeses: () => crashesOf(database), sparesPidFiles: true },
    verify: () => settle(stage, database, clients, insistingFor(stage, database)),
  };
}

const crashesOf = ({ withDisks }: Database): string[] => (withDisks.length > 0 ? ['kill', 'power'] : ['kill']);

/** They are the scenarios' own, so the limits for a single fault apply to them. */
const failovers = (stage: Stage): FaultChoice[] =>
  [killLeader, isolateLeader].map((lose) => ({
    kind: 'failover',
    hitsPrimary: true,
    async inject() {
      await awaitFormed(stage, stage.clients);
      await whileWriting(stage, () => lose(stage));
      return undefined;
    },
  }));

const failover: Aim = {
  name: 'failover',
  means: { do: 'fault', kind: 'failover' },
  isSeenIn: (history) => new Set(claimsIn(history).map(({ node }) => node)).size > 1,
  lackIn: () => untested('failover', 'no member took over from another'),
};

function replicasOf(stage: Stage): Replicas {
  const { database, clients, send } = stage;
  const { members, leaderName, failover: how } = database;
  const isUsable = (entry: NodeId, present: readonly NodeId[]): boolean =>
    present.includes(entry) || !members.includes(entry);
  return {
    nodes: () => members,
    groups: groupsOf(database),
    gateways: without(database.gateways, serversOf(database)),
    ...(leaderName !== undefined && { primary: clients.leader }),
    failsOverWithin: how === 'automatic' ? failoverLimitOf(database) : undefined,
    crashes: () => crashesOf(database),
    electsLeader: false,
    servesWithin: database.detectsWithin,
    writeAt: (present) =>
      clients.entries().flatMap((entry, position) => (isUsable(entry, present) ? send(clients.addAt(position)) : [])),
    // `verify` has read everything by then.
    readers: members,
    readNewest: clients.askRole,
    audit: async () => [],
  };
}
