/** Counts what a run has tried, and says what it has not. */

import { takeoversOf } from '../../checkers/coordination/leadership.ts';
import { isOk } from '../../harness/core/measure/outcomes.ts';
import { loadOperations } from '../../harness/core/measure/phases.ts';
import { type HookOutcome, hookFault, hookOutcomeNote } from '../../harness/core/model/steps.ts';
import type { Fault, NodeId } from '../../harness/core/model/types.ts';
import { type SearchCoverage, unansweredAuditOf } from '../../harness/core/search/coverage.ts';
import type { Move } from '../../harness/core/search/round.ts';
import { stepHeadings } from '../../harness/core/search/step-counts.ts';
import { groupsOf } from '../../harness/core/util/groups.ts';
import type { Abilities } from './abilities.ts';
import { describeNoFiles } from './moves/crash-sites.ts';
import { reportsLeaders } from './play/leaders.ts';
import type { PlayState } from './play/state.ts';

type Heading =
  | 'rounds'
  | 'moves'
  | 'triggers'
  | 'audits'
  | 'watches'
  | 'upgrades'
  | 'floods'
  | (typeof stepHeadings)[keyof typeof stepHeadings];

export class Tally {
  readonly counts: Record<string, Record<string, number>> = { rounds: {}, moves: {}, triggers: {}, audits: {} };
  /** The nodes that used to serve reads, but did not answer the last audit. */
  unanswered: readonly NodeId[] = [];

  count(heading: Heading, item: string): void {
    this.counts[heading] = { ...this.counts[heading], [item]: this.of(heading, item) + 1 };
  }

  of(heading: string, item: string): number {
    return this.counts[heading]?.[item] ?? 0;
  }
}

/** A search that could make one of these moves, but has not, is partial. */
const mainMoves: readonly (readonly [Move['do'], string])[] = [
  ['fault', 'single faults'],
  ['leave', 'overlapping outages'],
  ['hold', 'delayed messages'],
  ['lose-answers', 'lost answers'],
  ['damage', 'damaged replicas'],
  ['crash-at-site', 'crashes at file operations'],
  ['roll', 'rolling restarts'],
  ['hang-disk', 'hanging disks'],
];

export function coverageOf(search: PlayState, abilities: Abilities): SearchCoverage {
  const { tally, sites, generation } = search;
  const history = search.soFar();
  const operations = loadOperations(history);
  const successes = operations.filter(isOk).length;
  const faults = history.faults.filter(({ nemesis }) => nemesis !== hookFault);
  const hooks = history.events.filter(({ name }) => name === hookOutcomeNote).map(({ data }) => data as HookOutcome);
  const { tried, seen } = sites.ledger.coverage();
  // A steps file need not cover anything but its own steps.
  const isWritten = tally.counts[stepHeadings.begun] !== undefined;
  const untriedMoves = abilities.moves.filter((move) => tally.of('moves', move) === 0);
  return {
    counts: {
      operations: { succeeded: successes, 'did not': operations.length - successes },
      ...tally.counts,
      moves: { ...tally.counts.moves, ...Object.fromEntries(untriedMoves.map((move) => [move, 0])) },
      faults: countEach(faults.filter(({ skipped }) => skipped === undefined).map(({ nemesis }) => nemesis)),
      // A crash site that did not come is counted as untried.
      'not possible': countEach(
        faults
          .filter(({ skipped, nemesis }) => skipped !== undefined && nemesis !== 'crash-point')
          .map(({ nemesis }) => nemesis),
      ),
      hooks: countEach(hooks.map(({ action, type }) => (type === 'ok' ? `\`${action}\`` : 'that did not succeed'))),
      'crash sites':
        seen === 0 ? {} : { tried, seen, ...(sites.lateStarts > 0 && { 'starts traced late': sites.lateStarts }) },
      seen: {
        ...(reportsLeaders(history) && { 'leader changes': takeoversOf(history).length }),
        ...(tally.of('moves', 'lose-answers') > 0 && { 'lost answers': countLostAnswers(faults) }),
      },
    },
    goals: Object.fromEntries(
      isWritten
        ? goalsOfHooks(hooks, [])
        : [
            ...goalsOfMoves(search, abilities),
            ...goalsOfPower(faults),
            ...goalsOfReads(search),
            ...goalsOfWatches(search),
            ...goalsOfProgress(search),
            ...goalsOfRedeployment(search, abilities),
            ...goalsOfHooks(hooks, hooksToCall(search, abilities)),
          ],
    ),
    ...(seen > 0 && { sites: sites.ledger.attempts() }),
    remarks: [
      ...(sites.watched.size > 0 && seen === 0 ? [`no crash site, because ${describeNoFiles(search)}`] : []),
      ...(sites.spared.size > 0 ? ['the crash sites that leave a `*.pid` file empty were left out'] : []),
      ...(generation.replicas?.unpromised ?? []),
    ],
  };
}

type Goal = readonly [missed: string, isReached: boolean];

function goalsOfMoves({ tally, sites, cluster, generation }: PlayState, abilities: Abilities): Goal[] {
  const obstacles: Partial<Record<Move['do'], string | undefined>> = {
    ...(generation.replicas && { leave: cluster.cannot.get('cut'), hold: cluster.cannot.get('hold') }),
    ...(abilities.moves.includes('crash-at-site') && { 'crash-at-site': cluster.cannot.get('crash-point') }),
  };
  const goals = mainMoves
    .filter(([move]) => abilities.moves.includes(move) || obstacles[move] !== undefined)
    .map(
      ([move, name]): Goal => [
        `no round of ${name} (${obstacles[move] ?? 'search for longer'})`,
        tally.of('moves', move) > 0,
      ],
    );
  const { tried, seen } = sites.ledger.coverage();
  if (seen > 0) goals.push(['no crash site came while it was waited for (search for longer)', tried > 0]);
  return goals;
}

/** Requires one successful power cut if any was attempted. One is drawn only if the service promises to survive it. */
function goalsOfPower(faults: readonly Fault[]): Goal[] {
  const cuts = faults.filter(({ nemesis }) => nemesis === 'power');
  return cuts.length === 0 ? [] : [['no power cut was possible', cuts.some(({ skipped }) => skipped === undefined)]];
}

const goalsOfReads = ({ generation, readUntil, tally }: PlayState): Goal[] => [
  ...(generation.replicas?.readers ?? []).map((node): Goal => [`no read reached ${node}`, readUntil.has(node)]),
  // Never listed as reached, so that no other trial makes up for a node that may be stuck.
  ...tally.unanswered.map((node): Goal => [unansweredAuditOf(node), false]),
];

const goalsOfProgress = ({ cluster, tally }: PlayState): Goal[] =>
  cluster.hasProgress
    ? [
        [
          'the `progress` of the followers was never compared with that of a leader',
          tally.of('audits', 'of progress') > 0,
        ],
      ]
    : [];

const goalsOfWatches = ({ generation, tally }: PlayState): Goal[] =>
  generation.watchedNodes === undefined ? [] : [['no watch received an event', tally.of('watches', 'with events') > 0]];

function goalsOfRedeployment({ cluster: { redeployment }, tally }: PlayState, { moves }: Abilities): Goal[] {
  if (redeployment === undefined) return [];
  const { changes, toleratesRollback, apply } = redeployment;
  function why(move: Move['do'], need: string): string {
    if (apply === undefined) return 'the simulator has that only for Linux programs';
    return moves.includes(move) ? 'search for longer' : `it needs ${need}`;
  }
  const ofUpgrade = why('upgrade', 'nodes that survive a kill');
  const goals: (Goal | false)[] = [
    changes.includes('upgrade') && [`no upgrade of all nodes (${ofUpgrade})`, tally.of('upgrades', 'of all nodes') > 0],
    toleratesRollback && [`no rollback (${ofUpgrade})`, tally.of('upgrades', 'rolled back at a node') > 0],
    changes.includes('newMember') && [
      `no new member (${why('change-members', 'the hooks `leave` and `join`')})`,
      tally.of('moves', 'new member') > 0,
    ],
  ];
  return goals.filter((goal) => goal !== false);
}

function hooksToCall({ generation, clientNodes }: PlayState, { hooks, moves }: Abilities): string[] {
  const atSites = clientNodes.flatMap((node) => Object.keys(generation.crashes.hooksAt?.(node) ?? {}));
  const names = [...hooks, ...atSites, ...(moves.includes('change-members') ? ['leave', 'join'] : [])];
  return names.map((name) => generation.actionOfHook?.(name) ?? name);
}

function goalsOfHooks(calls: readonly HookOutcome[], wanted: readonly string[]): Goal[] {
  const actions = new Set([...calls.map(({ action }) => action), ...wanted]);
  return [...actions].map((action) => [
    describeFailedHook(action),
    calls.some((call) => call.action === action && call.type === 'ok'),
  ]);
}

export const describeFailedHook = (action: string): string => `the hook \`${action}\` never succeeded`;

const countLostAnswers = (faults: readonly Fault[]): number =>
  faults
    .filter(({ options }) => options.answers !== undefined)
    .reduce((sum, { healed }) => sum + (healed[0]?.affected ?? 0), 0);

const countEach = (items: readonly string[]): Record<string, number> =>
  Object.fromEntries(groupsOf(items, (item) => item).map((same) => [same[0], same.length]));
