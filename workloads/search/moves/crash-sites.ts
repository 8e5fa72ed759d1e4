/**
 * A node is held before one of its file operations, and then crashed: under load or in a hook, and often again while it recovers.
 * Each round also watches the node, and so finds the sites for the next ones.
 */

import type { CrashSite, SiteWatch } from '../../../harness/core/faults/crash-sites.ts';
import { episodesOf } from '../../../harness/core/measure/episodes.ts';
import { counted, formatCount } from '../../../harness/core/measure/format.ts';
import { isOk } from '../../../harness/core/measure/outcomes.ts';
import type { Interval } from '../../../harness/core/measure/phases.ts';
import { milliseconds, seconds } from '../../../harness/core/model/define.ts';
import type { InjectedFault, StepControls } from '../../../harness/core/model/steps.ts';
import type { JsonObject, NodeId } from '../../../harness/core/model/types.ts';
import { assert } from '../../../harness/core/util/errors.ts';
import type { Episode, RoundKind } from '../../contracts/old-runs/episode.ts';
import { calledIn } from '../../lib/timeline.ts';
import { alongside } from '../background.ts';
import { timeUpTo } from '../draws.ts';
import { canInject } from '../faults.ts';
import { type Crashes, catchUpPatience, type Generation } from '../generation.ts';
import { clientsAt } from '../load.ts';
import { SiteLedger, type Situation } from './site-ledger.ts';

const shares = {
  /** Only the leader acknowledges writes, so it gets more than its turn. */
  leader: 0.5,
  /** Another thread may soon save what was acknowledged during the hold. */
  untilAcknowledged: 0.5,
  /** A start has many sites, which must wait until the others have been tried. */
  crashesAgain: { atFirst: 0.3, later: 0.75 },
};
const times = {
  /** With less, a crash would find little new data to harm. */
  opening: [milliseconds(300), milliseconds(1500)],
  longestWait: seconds(3),
  /** Lets the nemesis set its trap before the activity begins. */
  arming: milliseconds(5),
  /** A hook may answer before its work is done. */
  afterHook: milliseconds(200),
  afterStart: milliseconds(300),
  longestHold: milliseconds(500),
} as const;
/** In times `reactsWithin`, for followers that never serve. */
const assumedCatchUp = 4;
/** After this many sites that did not come, a round goes on with a plain crash. */
const attemptsPerRound = 3;
/** In an episode. Each round has a restart, so a slow service or host would otherwise get only one. */
const wantedRounds = 6;

/** What lasts from round to round. */
interface Search {
  readonly generation: Generation;
  readonly crashes: Crashes;
  readonly ledger: SiteLedger;
  /** The targets that have had a round. */
  readonly watched: Set<string>;
  lateStarts: number;
}

interface Round {
  readonly search: Search;
  readonly episode: Episode;
  readonly target: string;
  readonly nemeses: readonly string[];
  readonly watch: SiteWatch;
  /** The calls of hooks, which may end only after the restart. */
  readonly calls: Promise<unknown>[];
}

/** Its `activity` ends the sentence about a crash. */
interface Phase extends Situation {
  /** Brings the activity about, and resolves at its end. */
  perform(): Promise<unknown>;
}

/** None if no crash is survived, or for simulated mechanisms, which have `pitchpole crash`. */
export function crashSites(controls: StepControls, generation: Generation): RoundKind[] {
  const { cluster } = controls;
  const { crashes } = generation;
  const isMechanism = cluster.world === 'sim' && !cluster.simulatesPrograms;
  if (isMechanism || nemesesOf(controls, crashes).length === 0) return [];
  const search: Search = { generation, crashes, ledger: new SiteLedger(), watched: new Set(), lateStarts: 0 };
  const noFiles = `no node was seen to change a file ${cluster.world === 'sim' ? 'through `node:fs`' : 'in a `dataFolder`'}`;

  function whyNot(): string | undefined {
    if (nemesesOf(controls, crashes).length === 0) return 'the promises allow no more restarts';
    return targetsOf(search).length === 0 ? noFiles : cluster.cannot.get('crash-point');
  }

  async function play(episode: Episode): Promise<void> {
    do {
      await playRound(search, episode);
      await generation.verify();
    } while (episode.hasTimeFor(wantedRounds) && whyNot() === undefined);
  }

  function coverage(): string | undefined {
    if (search.watched.size === 0) return undefined;
    const { tried, seen } = search.ledger.coverage();
    if (seen === 0) return `no crash site, because ${noFiles}`;
    const late =
      search.lateStarts === 0 ? '' : ` (the tracer missed the beginning of ${counted(search.lateStarts, 'start')})`;
    return `${formatCount(tried)} of ${counted(seen, 'crash site')} tried${late}`;
  }

  function gaps(): string[] {
    const { tried, seen } = search.ledger.coverage();
    return seen > 0 && tried === 0 ? ['no crash site came while it was waited for (raise --duration)'] : [];
  }

  return [{ name: 'crashes at file operations', weight: 2, overlaps: true, whyNot, play, coverage, gaps }];
}

function nemesesOf(controls: StepControls, crashes: Crashes): string[] {
  const survived = crashes.nemeses();
  // The simulator tears unsynced writes, which a crash just before a sync always has.
  const mayCutPower = controls.cluster.world !== 'sim' || survived.includes('torn-write');
  const wanted = mayCutPower ? ['kill', 'power'] : ['kill'];
  return wanted.filter((nemesis) => survived.includes(nemesis) && canInject(controls, nemesis));
}

const targetsOf = ({ crashes, watched, ledger }: Search): string[] =>
  crashes.targets().filter((target) => !watched.has(target) || ledger.hasSites(target));

async function playRound(search: Search, episode: Episode): Promise<void> {
  const { generation, crashes } = search;
  const { cluster, faultRandom: random } = episode;
  const targets = targetsOf(search);
  const leader = await episode.leaderAmong(targets);
  const target = leader !== undefined && random.chance(shares.leader) ? leader : random.pick(targets);
  assert(cluster.watchSites !== undefined, 'this world has no crash sites');
  const watch = await cluster.watchSites(target === 'all' ? cluster.nodes : [target]);
  const round: Round = { search, episode, target, nemeses: nemesesOf(episode, crashes), watch, calls: [] };
  // No hooks are called at random, since their file operations would pass for those of the load.
  await alongside(episode, clientsAt(episode, generation, generation.rate), async () => {
    let crash: InjectedFault | undefined = await crashWhileRunning(round);
    await episode.sleep(timeUpTo(random, 2 * generation.reactsWithin));
    while (crash !== undefined) crash = await recover(round, crash);
    await Promise.all(round.calls);
  });
  search.watched.add(target);
}

async function crashWhileRunning(round: Round): Promise<InjectedFault> {
  const { search, episode, target } = round;
  const { faultRandom: random, sleep } = episode;
  const load: Phase = { target, activity: 'under load', perform: () => sleep(times.longestWait) };
  const opening: Phase = { ...load, perform: () => sleep(random.int(...times.opening)) };
  let crash = await crashAtAny(round, opening, search.ledger.missed(load), 1);
  for (let attempt = 0; crash === undefined && attempt < attemptsPerRound; attempt++) {
    crash = await crashAtNext(round, search.ledger.takeTurn([load, ...hookPhases(round)], random));
  }
  if (crash !== undefined) return crash;
  episode.announce(
    `No crash site came. A plain kill of ${target === 'all' ? 'all nodes' : target} follows, to watch the start.`,
  );
  return episode.inject('kill', { target });
}

function hookPhases({ search, episode, target, calls }: Round): Phase[] {
  const hooks = search.crashes.hooksAt?.(target) ?? {};
  return Object.entries(hooks).map(([name, hook]) => ({
    target,
    activity: `around a call of \`${name}\``,
    async perform() {
      const call = hook();
      calls.push(call);
      await call;
      await episode.sleep(times.afterHook);
    },
  }));
}

/** Resolves to the next crash. If there is none, it ends the watch. */
async function recover(round: Round, crash: InjectedFault): Promise<InjectedFault | undefined> {
  const { search, episode, target, watch } = round;
  const afterStart = search.generation.replicas === undefined ? 'just after a start' : 'while catching up';
  const phases: Phase[] = [
    { target, activity: 'during a start', perform: crash.heal },
    { target, activity: afterStart, perform: () => awaitService(round) },
  ];
  const isOnlyRecoveryLeft = search.ledger.hasLeftOnly(
    target,
    phases.map(({ activity }) => activity),
  );
  const share = isOnlyRecoveryLeft ? shares.crashesAgain.later : shares.crashesAgain.atFirst;
  const known = phases.filter((phase) => search.ledger.hasSitesIn(phase));
  const isChosen = episode.faultRandom.chance(share);
  const isUnexplored = known.length === 0 && !search.watched.has(target);
  if (!isChosen && !isUnexplored) {
    // A traced start takes several times as long.
    await watch.stop();
    for (const phase of phases) await phase.perform();
    return undefined;
  }
  const trapped = known.length > 0 ? search.ledger.takeTurn(known, episode.faultRandom) : undefined;
  for (const phase of phases) {
    const next = await (phase === trapped ? crashAtNext(round, phase) : observe(round, phase));
    if (next === undefined) continue;
    // The interrupted start must end while the node is down.
    await crash.heal();
    return next;
  }
  await watch.stop();
  return undefined;
}

/** A node may answer its inspection long before it has recovered and rejoined. */
async function awaitService({ search, episode, target }: Round): Promise<void> {
  const { clientNodes, now, soFar } = episode;
  const from = now();
  const restarted = clientNodes.filter((node) => target === 'all' || node === target);
  function haveServed(nodes: readonly NodeId[], interval: Interval): boolean {
    const served = calledIn(soFar().operations, interval).filter(isOk);
    return served.length > 0 && nodes.every((node) => served.some((operation) => operation.node === node));
  }
  const { reactsWithin } = search.generation;
  const [firstEpisode] = episodesOf(soFar());
  assert(firstEpisode !== undefined, 'a round is part of an episode');
  const allServe = haveServed(clientNodes, { from: 0, to: firstEpisode.from });
  const patience = allServe ? catchUpPatience(reactsWithin) : assumedCatchUp * reactsWithin;
  await episode.within(patience, () => haveServed(restarted, { from, to: now() }));
  await episode.sleep(times.afterStart);
}

async function crashAtNext(round: Round, phase: Phase): Promise<InjectedFault | undefined> {
  const { ledger } = round.search;
  const site = ledger.choose(phase, round.episode.faultRandom);
  if (site === undefined) return observe(round, phase);
  const crash = await crashAtAny(round, phase, [site], site.occurrence);
  if (crash === undefined) ledger.count(phase, site.name, 'misses');
  return crash;
}

/** Resolves to undefined if the phase ends first. */
async function crashAtAny(
  round: Round,
  phase: Phase,
  sites: readonly CrashSite[],
  operation: number,
): Promise<InjectedFault | undefined> {
  if (sites.length === 0) return observe(round, phase);
  const { search, episode, target } = round;
  const names = sites.map(({ name }) => name);
  const options = {
    target,
    sites: names,
    operation,
    moment: 'before',
    ...drawCrash(round, sites),
    activity: phase.activity,
  };
  const crash = await episode.tryInject('crash-point', options, episode.sleep(times.arming).then(phase.perform));
  await collectSites(round, phase);
  if (crash === undefined) return undefined;
  const fault = episode.soFar().faults.findLast(({ nemesis }) => nemesis === 'crash-point');
  if (fault?.trap?.site === undefined) return episode.giveUp('a crash point could not be set');
  search.ledger.count(phase, fault.trap.site, 'crashes');
  episode.announce(`Crash point: ${fault.what}.`);
  return crash;
}

function drawCrash({ episode: { faultRandom: random }, nemeses }: Round, sites: readonly CrashSite[]): JsonObject {
  // A kill leaves the same files before a sync as after it.
  const needsPower = nemeses.includes('power') && sites.every(({ call }) => call === 'sync');
  const by = needsPower ? 'power' : random.pick(nemeses);
  if (random.chance(shares.untilAcknowledged))
    return { by, holdMs: times.longestHold / 1e6, holdUntil: 'acknowledgement' };
  return { by, holdMs: Math.round(timeUpTo(random, times.longestHold) / 1e6) };
}

async function observe(round: Round, phase: Phase): Promise<undefined> {
  await phase.perform();
  await collectSites(round, phase);
}

async function collectSites({ search, watch }: Round, phase: Phase): Promise<void> {
  const { sites, lateStarts } = await watch.report();
  search.ledger.see(phase, sites);
  search.lateStarts += lateStarts;
}
