/** Reads the promises of a service whose workloads get the search. */

import { z } from 'zod';
import { mistake } from '#harness/service/mistakes';
import type { SearchedService } from '#harness/service/promises';
import { minorityPromises } from '../minority.ts';
import { diskPromises, duration, flag, readPromises, survives } from '../promises.ts';

export const workloadPromises = z.object({
  survives,
  electionTimeout: duration.optional(),
  ...diskPromises,
  ...minorityPromises,
  toleratesClockJumps: flag.optional(),
});

export type Promises = z.output<typeof workloadPromises>;

/** @throws HarnessError for a promise or a hook that is invalid, or that needs another */
export function promisesOf({
  promises: given,
  hooks,
  nodes: all,
  clientNodes,
  groups = [],
}: SearchedService): Promises {
  const nodes = groups[0]?.nodes ?? all;
  const promises = readPromises('`defineService`', workloadPromises, { ...given });
  const hasTimeout = promises.electionTimeout !== undefined;
  if (clientNodes.length > 1 && !hasTimeout) {
    throw mistake(
      '`survives` needs `electionTimeout` if several nodes take requests.',
      "Give the longest time for which the nodes wait for a silent one, such as `electionTimeout: '2s'`.",
    );
  }
  if (groups.length > 0 && !hasTimeout)
    throw mistake('`groups` needs the `electionTimeout` of the service.', 'Add that, or remove `groups`.');
  function requireFor(names: readonly string[], need: string, isMet: boolean): void {
    const name = names.find((one) => hooks.includes(one) || Reflect.get(promises, one) === true);
    if (name !== undefined && !isMet) throw mistake(`\`${name}\` needs ${need}.`, `Add that, or remove \`${name}\`.`);
  }
  const ofMinority = Object.keys(minorityPromises);
  requireFor(['repairsTornWrites'], "`survives: 'power-loss'`", promises.survives === 'power-loss');
  requireFor(ofMinority, "`survives: 'kill'` or `'power-loss'`", promises.survives !== 'nothing');
  requireFor([...ofMinority, 'leave'], 'three nodes and an `electionTimeout`', nodes.length >= 3 && hasTimeout);
  requireFor(['transfer'], 'two nodes and an `electionTimeout`', nodes.length >= 2 && hasTimeout);
  requireFor(['leave'], 'the hook `join`', hooks.includes('join'));
  requireFor(['join', 'addLearner'], 'the hook `leave`', hooks.includes('leave'));
  return promises;
}
