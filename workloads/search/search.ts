/**
 * The search on one cluster. `draw/` makes rounds, which are plain data, and `play/` plays them with the `moves/`. The history is checked
 * after each round, so that the run stops at its first violation that is not a known failure.
 */

import { episodeNote } from '#harness/core/search/round';
import type { Cluster } from '../../harness/core/faults/cluster.ts';
import { type EpisodeStart, episodesOf, nextEpisodeNote, storedRoundsOf } from '../../harness/core/measure/episodes.ts';
import { counted } from '../../harness/core/measure/format.ts';
import { isOk } from '../../harness/core/measure/outcomes.ts';
import { loadOperations } from '../../harness/core/measure/phases.ts';
import { milliseconds, seconds } from '../../harness/core/model/define.ts';
import { hookFault, untestedNote } from '../../harness/core/model/steps.ts';
import { describeCoverage } from '../../harness/core/search/count-labels.ts';
import { coverageNote, missedGoals, type SearchCoverage } from '../../harness/core/search/coverage.ts';
import type { Round } from '../../harness/core/search/round.ts';
import { witnessNote } from '../../harness/core/test/witnesses.ts';
import { type Abilities, abilitiesOf } from './abilities.ts';
import { coverageOf, Tally } from './coverage.ts';
import { createEarlyCheck } from './early-check.ts';
import type { Generation } from './generation.ts';
import { burst } from './load.ts';
import { type SearchControls, withMaintenance } from './maintenance.ts';
import { createSiteSearch } from './moves/parts/crash-sites.ts';
import { definitionOf } from './moves.ts';
import { followLeaders, followPrimary } from './play/leaders.ts';
import { startLoad } from './play/load.ts';
import { LogLines } from './play/log-lines.ts';
import { probeReaders } from './play/reading.ts';
import { playRound } from './play/round.ts';
import type { PlayState } from './play/state.ts';
import { Watchers } from './play/watches.ts';
import { type RoundSchedule, scheduleRounds } from './schedule.ts';
import { Releases } from './witnesses/periods.ts';
import { witnessesOfMoves, witnessesOfSearch } from './witnesses/witnesses.ts';
import { WrittenSteps } from './witnesses/written-steps.ts';
import { refuseWrittenSteps } from './written-steps.ts';

/** A run with fewer successful operations is inconclusive: it shows less than a scripted scenario does. */
const minSuccesses = 100;
const afterLastHook = milliseconds(500);

/** Plays the rounds of one run, and resolves to a summary of what they covered. */
export async function runSearch(controls: SearchControls, described: Generation): Promise<string> {
  const generation = withMaintenance(controls, { ...described, tolerates: controls.tolerates ?? [] });
  const { cluster, note, soFar } = controls;
  const { replicas } = generation;
  const tally = new Tally();
  const search: PlayState = {
    ...controls,
    generation,
    leaders: replicas?.primary === undefined ? followLeaders(controls) : followPrimary(controls, replicas.primary),
    lines: new LogLines(),
    sites: createSiteSearch(generation, soFar().header.changed?.tried?.sites),
    tally,
    releases: new Releases(),
    writtenSteps: new WrittenSteps(controls.rounds ?? [], tally),
    watchers: new Watchers(),
    readUntil: new Map(),
    onceRemoved: new Set(),
    containerChanges: new Map(),
    allServeReads: false,
    allAnswerReads: false,
  };
  const abilities = abilitiesOf(controls, generation, await processesIn(cluster));
  refuseWrittenSteps(controls.rounds ?? [], abilities);
  const schedule = scheduleRounds(controls, abilities, () =>
    Object.fromEntries(witnessesOfSearch(search).map(({ id, seen }) => [id, seen])),
  );
  const stopWatching = replicas && (await watchLogs(search));
  if (replicas !== undefined) {
    // A server may go on with its first start after it has opened its port. A simulated Node.js program takes no time for that.
    const isOfNodeJs = cluster.world === 'sim' && soFar().header.linux === undefined;
    if (!isOfNodeJs) await cluster.syncDisks?.(cluster.nodes);
    await probeReaders(search, replicas);
  }
  try {
    if (soFar().header.changed?.continuation !== undefined) await warmUp(search);
    const isViolated = await playRounds(search, schedule);
    if (!isViolated) await outlastHooks(search);
    return conclude(search, coverageOf(search, abilities), isViolated);
  } catch (error) {
    const next = schedule.continuesWith();
    if (soFar().header.changed?.known !== undefined && next !== undefined) note(nextEpisodeNote, next);
    throw error;
  } finally {
    stopWatching?.();
    note(coverageNote, coverageOf(search, abilities));
    const ofSteps = search.writtenSteps.witnessesIn(soFar());
    note(witnessNote, [...(ofSteps ?? witnessesOfSearch(search)), ...witnessesOfMoves(search)]);
  }
}

/** Those of each node that has several. A fault of a node's only process is one of the whole node. */
async function processesIn({ nodes, processesOf }: Cluster): Promise<Abilities['processes']> {
  const lists = await Promise.all(nodes.map((node) => processesOf?.(node) ?? []));
  return lists.filter(({ length }) => length > 1).flat();
}

async function watchLogs({ cluster: { activities }, lines, leaders }: PlayState): Promise<(() => void) | undefined> {
  if (!activities?.kinds.includes('line')) return undefined;
  return activities.watch('line', (activity) => {
    if (activity.kind === 'line') lines.add(activity.node, activity.text);
    leaders.suspect(activity.node);
  });
}

/**
 * Runs one second of fast load without faults. A cluster that continues a run after a known failure skips the opening
 * burst, so this shows whether the known failure occurs even without a fault.
 */
async function warmUp(search: PlayState): Promise<void> {
  const load = startLoad(search, { stream: 0, rate: burst.speedUp * search.generation.rate });
  await search.sleep(seconds(1));
  await load.finish();
}

/** Plays the scheduled rounds, and checks the history after each. Resolves to whether it stopped at a violation. */
async function playRounds(search: PlayState, schedule: RoundSchedule): Promise<boolean> {
  const hasViolation = createEarlyCheck(search);
  const isRepeated = search.soFar().header.changed?.episode !== undefined;
  /** When all links should work again. After overlapping outages, reconnecting may take as long as the round did. */
  let settledAt = 0;
  for (let next = schedule.next(); next !== undefined; next = schedule.next()) {
    const { number, round } = next;
    const start = search.now();
    const overlaps = mayOverlap(round) || start < settledAt;
    search.note(episodeNote, { number, kind: round.kind, overlaps, round } satisfies EpisodeStart);
    const wasPlayed = await playRound(search, round, schedule.deadline);
    if (mayOverlap(round)) settledAt = Math.max(settledAt, search.now() + (search.now() - start));
    if (!wasPlayed && isRepeated) return false;
    // Time must pass even if no round can be played.
    if (!wasPlayed) await search.sleep(milliseconds(50));
    else if (await hasViolation()) return true;
    if (search.generation.isExhausted?.()) search.endedBecause ??= `the workload ended in round ${number}`;
    if (search.endedBecause !== undefined || search.isTimeUp?.()) return false;
  }
  return false;
}

/** The work of a hook may go on after its answer, and crash the node. */
async function outlastHooks({ soFar, now, sleep }: PlayState): Promise<void> {
  const lastCall = soFar().faults.findLast(({ nemesis }) => nemesis === hookFault);
  const left = lastCall === undefined ? 0 : (lastCall.until ?? now()) + afterLastHook - now();
  if (left > 0) await sleep(left);
}

/** Whether a fault may begin before the service has recovered from the last. */
const mayOverlap = ({ steps, ending }: Round): boolean =>
  ending !== 'read' || steps.some(({ role, move }) => role !== 'backend' && definitionOf(move).causes === undefined);

/**
 * Returns the run's summary, notes what is untested, and gives up if the run has shown too little. A trial only returns
 * its summary, because the trials of a search are evaluated together.
 */
function conclude(search: PlayState, coverage: SearchCoverage, isViolated: boolean): string {
  const { soFar, note, giveUp, generation, endedBecause } = search;
  const history = soFar();
  const { isTrial, episode: repeated } = history.header.changed ?? {};
  const summary = describeCoverage(coverage);
  const repetitions = repeated && `round ${repeated} was played ${counted(episodesOf(history).length, 'time')}`;
  if (isTrial) return summary;
  if (isViolated) {
    note(untestedNote, 'the run stopped at a violation');
    return repetitions ? `${repetitions}; ${summary}` : summary;
  }
  if (endedBecause !== undefined) note(untestedNote, endedBecause);
  const gaps = repetitions ? [`${repetitions} without a violation, and no other round`] : missedGoals(coverage);
  for (const gap of gaps) note(untestedNote, gap);
  const successes = loadOperations(history).filter(isOk).length;
  if (successes < minSuccesses) giveUp(`only ${counted(successes, 'operation')} succeeded: raise --duration`);
  const faults = history.faults.filter(({ nemesis }) => nemesis !== hookFault);
  const steps = storedRoundsOf(history)?.flatMap((round) => round.steps) ?? [];
  const hasDrawnFault = steps.some(({ move }) => definitionOf(move).causes !== 'nothing');
  if (generation.faults.length > 0 && hasDrawnFault && faults.every(({ skipped }) => skipped !== undefined)) {
    giveUp(`every fault was skipped (${faults[0]?.skipped ?? 'no target'})`);
  }
  return summary;
}
