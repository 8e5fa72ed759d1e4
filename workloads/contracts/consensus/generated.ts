/** Generated histories of a consensus group. */

import { nothing } from '#harness/core/generators/generators';
import { milliseconds } from '#harness/core/model/define';
import type { Invocation, Json, Operation } from '#harness/core/model/types';
import { defined } from '#harness/core/util/defined';
import { leaderAt } from '../../lib/timeline.ts';
import { alongside } from '../../search/background.ts';
import { survivedCrashes } from '../../search/faults.ts';
import type { Generation } from '../../search/generation.ts';
import { nemesesOfReplicas } from '../../search/moves.ts';
import { runSearch } from '../../search/search.ts';
import type { Given, ScenarioDefinition } from '../parts/definition.ts';
import { isOk } from '../parts/history.ts';
import { nemesesOfDamage } from '../parts/minority.ts';
import { withDeletes } from '../parts/rows/rows.ts';
import { tryOut } from '../parts/try-out.ts';
import { tryWatch } from '../parts/watches/try-out.ts';
import { createTransfers, faultsAndHooks } from './faults.ts';
import { createLoad, tryUpdates } from './load.ts';
import type { Promises } from './options.ts';
import { longestOutage } from './rules/outages.ts';
import { type Group, groupOf, outageMargin } from './scenarios/group.ts';
import { awaitLoad, registers } from './scenarios/scenario.ts';

export const generated: ScenarioDefinition<Promises> = {
  name: 'generated',
  about:
    'Reads and writes meet drawn rounds of outages, late messages, crashes and hooks. The nodes are read after each round.',
  plan: (given) => ({
    workload: { ...registers, generator: () => nothing },
    adapt: withDeletes,
    duration: 0,
    nemeses: [
      ...nemesesOfReplicas,
      'crash-point',
      ...nemesesOfDamage(given.promises),
      ...survivedCrashes(given.promises),
      ...(given.promises.toleratesClockJumps ? ['clock'] : []),
    ],
    leastSuccess: 0,
    steps(controls) {
      const group = groupOf(controls, given, 'write', true);
      return steps(group, given);
    },
  }),
};

async function steps(group: Group, given: Given<Promises>): Promise<string> {
  const operate = createLoad(group);
  await tryEachOperation(group, operate);
  if (given.has('watch')) await tryWatch(group, () => group.commit());
  const common = faultsAndHooks(group, createTransfers(group));
  let floodWrites = 0;
  return runSearch(group, {
    ...common,
    operate,
    ...(given.has('watch') && { watches: { nodes: group.clientNodes, write: () => group.commit() } }),
    needsSingleFaults: given.promises.failoverWithin !== undefined || given.promises.stableLeader === true,
    replicas: {
      ...common.replicas,
      // A few keys keep the audit short.
      floodAt: (node, writer) => group.send({ action: 'write', key: `flood${writer}`, input: ++floodWrites, node }),
      provesOutageAfter: outageMargin * longestOutage(given),
      takesOverlappingChanges: true,
      toleratedDelay: given.promises.toleratedDelay,
    },
  });
}

/** Repeats each operation until it succeeds. That usually takes one request each, which keeps a shrunk history short. */
async function tryEachOperation(group: Group, operate: Generation['operate']): Promise<void> {
  const { promises, clientNodes, has, soFar, now } = group;
  // The split-brain check believes a leader only after two samples.
  await group.within(4 * promises.electionTimeout, () => soFar().observations.filter(({ leads }) => leads).length >= 2);
  const leader = leaderAt(soFar(), now());
  const key = 'first';
  const succeed = (action: string, inputOf: (attempt: number) => Json, of = key): Promise<Operation> =>
    tryOut(group, (attempt) => ({
      action,
      key: of,
      input: inputOf(attempt),
      ...(attempt === 0 && defined({ node: leader })),
    }));

  await succeed('write', (attempt) => attempt + 1);
  const read = await succeed('read', () => null);
  let turn = 0;
  const load = { pause: () => milliseconds(20), perform: () => operate(turn++) };
  if (read.completion.output === null) await alongside(group, [load], () => awaitLoad(group, 'write'));
  if (has('append')) {
    await succeed('append', (attempt) => attempt + 1, 'list');
    await succeed('list', () => null, 'list');
  }
  const updates: Invocation[] = [
    ...(has('cas') ? [{ action: 'cas', input: [read.completion.output ?? 1, 0] }] : []),
    ...(has('delete') ? [{ action: 'write', input: null }] : []),
  ];
  for (const update of updates) {
    const answer = await group.send({ ...update, key, node: read.node });
    if (!isOk(answer)) await tryUpdates(group);
  }
  // This refuses a `leads` that does not tell the nodes apart.
  const samples = soFar().observations.filter(({ node }) => clientNodes.includes(node));
  if (leader === undefined || samples.every(({ leads }) => leads !== undefined)) await group.roles();
}
