/** Counts what a run has tried, and says what it has not. */

import { takeoversOf } from '../../checkers/coordination/leadership.ts';
import { isOk } from '../../harness/core/measure/outcomes.ts';
import { loadOperations } from '../../harness/core/measure/phases.ts';
import { hookFault } from '../../harness/core/model/steps.ts';
import type { CountedItems, Heading, SearchCoverage } from '../../harness/core/search/coverage.ts';
import type { Round } from '../../harness/core/search/round.ts';
import type { Witness } from '../../harness/core/test/witnesses.ts';
import { groupsOf } from '../../harness/core/util/groups.ts';
import type { Abilities } from './abilities.ts';
import { situationsIn } from './draw/situations.ts';
import { describeNoFiles } from './moves/parts/crash-sites.ts';
import { nodesToRecreate, nodesToStop } from './moves/parts/stops.ts';
import { moves } from './moves.ts';
import { reportsLeaders } from './play/leaders.ts';
import { type PlayState, without } from './play/state.ts';
import { hookOutcomesIn } from './witnesses/calls.ts';

export class Tally {
  readonly counts: Record<string, Record<string, number>> = { rounds: {}, moves: {}, triggers: {} };
  readonly situations: string[] = [];

  countRound(round: Round): void {
    this.count('rounds', round.kind);
    this.situations.push(...situationsIn(round));
  }

  count<Name extends Heading>(heading: Name, item: CountedItems[Name]): void {
    this.counts[heading] = { ...this.counts[heading], [item]: this.of(heading, item) + 1 };
  }

  of<Name extends Heading>(heading: Name, item: CountedItems[Name]): number {
    return this.counts[heading]?.[item] ?? 0;
  }
}

export function coverageOf(search: PlayState, abilities: Abilities): SearchCoverage {
  const { tally, sites, generation } = search;
  const history = search.soFar();
  const operations = loadOperations(history);
  const successes = operations.filter(isOk).length;
  const faults = history.faults.filter(({ nemesis }) => nemesis !== hookFault);
  const hooks = hookOutcomesIn(history);
  const failedHooks = hooks.filter(({ type }) => type !== 'ok').length;
  const { tried, seen } = sites.ledger.coverage();
  // A steps file need not cover anything but its own steps.
  const isWritten = tally.counts.stepsBegun !== undefined;
  const untriedMoves = abilities.moves.filter((move) => tally.of('moves', move) === 0);
  const effects = moves.flatMap(({ name, effect }) => (tally.of('moves', name) > 0 ? (effect ?? []) : []));
  return {
    counts: {
      operations: { succeeded: successes, failed: operations.length - successes },
      ...tally.counts,
      moves: { ...tally.counts.moves, ...Object.fromEntries(untriedMoves.map((move) => [move, 0])) },
      faults: countEach(faults.filter(({ skipped }) => skipped === undefined).map(({ nemesis }) => nemesis)),
      // A crash site that did not come is counted as untried.
      skippedFaults: countEach(
        faults
          .filter(({ skipped, nemesis }) => skipped !== undefined && nemesis !== 'crash-point')
          .map(({ nemesis }) => nemesis),
      ),
      hooks: countEach(hooks.filter(({ type }) => type === 'ok').map(({ action }) => action)),
      ...(failedHooks > 0 && { failedHooks: { all: failedHooks } }),
      ...(seen > 0 && { crashSites: { tried, seen, ...(sites.lateStarts > 0 && { tracedLate: sites.lateStarts }) } }),
      ...(reportsLeaders(history) && { seen: { leaderChanges: takeoversOf(history).length } }),
      effects: Object.fromEntries(effects.map((effect) => [effect.name, effect.countIn(faults)])),
    },
    goals: isWritten ? [] : [...goalsOfMoves(search, abilities), ...goalsOfReads(search)],
    ...(seen > 0 && { sites: sites.ledger.attempts() }),
    situations: countEach(tally.situations),
    remarks: [
      ...(sites.watched.size > 0 && seen === 0 ? [`no crash site, because ${describeNoFiles(search)}`] : []),
      ...(sites.spared.size > 0 ? ['the crash sites that leave a `*.pid` file empty were left out'] : []),
      ...withoutVolumes(search),
      ...(generation.replicas?.unpromised ?? []),
      ...(generation.remarks ?? []),
    ],
  };
}

function withoutVolumes(search: PlayState): string[] {
  const nodes = without(nodesToStop(search, search.generation), nodesToRecreate(search, search.generation));
  if (nodes.length === 0 || search.cluster.recreation === undefined) return [];
  return [`no container without a volume was recreated, which would erase all its files (${nodes.join(', ')})`];
}

const goalOf = (id: string, lack: string, isReached: boolean): Witness => ({ id, lack, seen: Number(isReached) });

function goalsOfMoves({ tally, sites, cluster, generation }: PlayState, abilities: Abilities): Witness[] {
  const goals = moves.flatMap(({ name, needs, goal }): Witness[] => {
    if (goal === undefined) return [];
    const isPossible = abilities.moves.includes(name);
    const needsReplicas = needs.some(({ isOfReplicas }) => isOfReplicas);
    const isAllowed = isPossible || (needsReplicas && generation.replicas !== undefined);
    const obstacle = isAllowed ? goal.capability && cluster.cannot.get(goal.capability) : undefined;
    if (!isPossible && obstacle === undefined) return [];
    return [
      goalOf(
        `move ${name}`,
        `no round of ${goal.rounds} (${obstacle ?? 'search for longer'})`,
        tally.of('moves', name) > 0,
      ),
    ];
  });
  const { tried, seen } = sites.ledger.coverage();
  if (seen > 0)
    goals.push(goalOf('crash site', 'no crash site came while it was waited for (search for longer)', tried > 0));
  return goals;
}

const goalsOfReads = ({ generation, readUntil }: PlayState): Witness[] =>
  (generation.replicas?.readers ?? []).map((node) =>
    goalOf(`read ${node}`, `no read reached ${node}`, readUntil.has(node)),
  );

const countEach = (items: readonly string[]): Record<string, number> =>
  Object.fromEntries(groupsOf(items, (item) => item).map((same) => [same[0], same.length]));
