/**
 * A node is held before one of its file operations, and then crashed: under load or in a hook, and often again while it recovers.
 * Each round also watches the node, and so finds the sites for the next ones.
 */

import { exemptionNote } from '#harness/core/exemptions/exemptions';
import type { CrashSite, SiteWatch } from '#harness/core/faults/crash-sites';
import { isOk } from '#harness/core/measure/outcomes';
import type { Interval } from '#harness/core/measure/phases';
import { milliseconds, seconds } from '#harness/core/model/define';
import type { InjectedFault, StepControls } from '#harness/core/model/steps';
import type { JsonObject, NodeId, Tried } from '#harness/core/model/types';
import { assert } from '#harness/core/util/errors';
import { calledIn } from '#workloads/lib/timeline';
import { timeUpTo } from '../../draws.ts';
import { canInject } from '../../faults.ts';
import { type Crashes, catchUpTimeout, type Generation } from '../../generation.ts';
import { SiteLedger, type Situation } from './site-ledger.ts';

const shares = {
  /** How often the leader is chosen outright. It is preferred because only the leader acknowledges writes. */
  leader: 0.5,
  /** How often the hold ends at an acknowledgement, before another thread can save the acknowledged write. */
  untilAcknowledged: 0.5,
  /** How often a node crashes again in recovery. A start has many sites, so the other sites are preferred at first. */
  crashesAgain: { atFirst: 0.3, later: 0.75 },
};
const times = {
  /** How long the load runs first. With less, a crash would find little new data to harm. */
  opening: [milliseconds(300), milliseconds(1500)],
  longestWait: seconds(3),
  /** Lets the nemesis set its trap before the activity begins. */
  arming: milliseconds(5),
  /** A hook may answer before its work is done. */
  afterHook: milliseconds(200),
  afterStart: milliseconds(300),
  longestHold: milliseconds(500),
} as const;
/** The time to catch up, in multiples of `reactsWithin`, if followers never serve and so cannot show that they have. */
const assumedCatchUp = 4;
/** After this many sites that did not come, a round goes on with a plain crash. */
const attemptsPerRound = 3;

/** What lasts from round to round. */
export interface SiteSearch {
  readonly generation: Generation;
  readonly crashes: Crashes;
  readonly ledger: SiteLedger;
  /** The targets that have had a round. */
  readonly watched: Set<string>;
  /** The names of the sites that were seen, but may not be tried. */
  readonly spared: Set<string>;
  lateStarts: number;
}

interface CrashRound {
  readonly search: SiteSearch;
  readonly controls: SiteControls;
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

export interface SiteControls extends StepControls {
  leaderAmong(nodes: readonly NodeId[]): Promise<NodeId | undefined>;
  /** Whether every node serves requests while all is well. */
  allServe(): boolean;
  underLoad(work: () => Promise<void>): Promise<void>;
  tellCrash(what: string): void;
  tellPlainKill(target: string): void;
}

export const createSiteSearch = (generation: Generation, earlier?: Tried['sites']): SiteSearch => ({
  generation,
  crashes: generation.crashes,
  ledger: new SiteLedger(earlier),
  watched: new Set(),
  spared: new Set(),
  lateStarts: 0,
});

/** False if no crash is survived, and for simulated mechanisms, which have `pitchpole crash`. */
export function hasCrashSites(controls: StepControls, crashes: Crashes): boolean {
  const isMechanism = controls.cluster.world === 'sim' && !controls.cluster.simulatesPrograms;
  return !isMechanism && nemesesOf(controls, crashes).length > 0;
}

export const describeNoFiles = ({ cluster, soFar }: StepControls): string =>
  `no node was seen to change a file ${cluster.world === 'sim' && soFar().header.linux === undefined ? 'through `node:fs`' : 'in a `dataFolder`'}`;

/** Why no crash site can be tried now, as a clause. */
export function whyNoCrashSite(controls: StepControls, search: SiteSearch): string | undefined {
  if (!hasCrashSites(controls, search.crashes)) return 'the promises allow no more restarts';
  return targetsOf(search).length === 0 ? describeNoFiles(controls) : controls.cluster.cannot.get('crash-point');
}

function nemesesOf(controls: StepControls, crashes: Crashes): string[] {
  const survived = crashes.nemeses();
  return ['kill', 'power'].filter((nemesis) => survived.includes(nemesis) && canInject(controls, nemesis));
}

/** A simulated power cut tears unsynced writes, and just before a sync there always are some. */
const mustNotTear = ({ cluster }: StepControls, crashes: Crashes): boolean =>
  cluster.world === 'sim' && !crashes.nemeses().includes('torn-write');

const targetsOf = ({ generation, crashes, watched, ledger }: SiteSearch): string[] =>
  crashes
    .targets()
    .filter((target) => !watched.has(target) || ledger.hasSites(target))
    .filter((target) => generation.replicas?.allows?.(target, 'kill', true) ?? true);

/** Crashes a node at the next site, perhaps again while it recovers, and waits until it serves. */
export async function crashAtSite(search: SiteSearch, controls: SiteControls): Promise<void> {
  const { generation, crashes } = search;
  const { cluster, faultRandom: random } = controls;
  const targets = targetsOf(search);
  const leader = await controls.leaderAmong(targets);
  const target = leader !== undefined && random.chance(shares.leader) ? leader : random.pick(targets);
  assert(cluster.watchSites !== undefined, 'this world has no crash sites');
  const watch = await cluster.watchSites(target === 'all' ? cluster.nodes : [target]);
  const round: CrashRound = { search, controls, target, nemeses: nemesesOf(controls, crashes), watch, calls: [] };
  await controls.underLoad(async () => {
    let crash: InjectedFault | undefined = await crashWhileRunning(round);
    await controls.sleep(timeUpTo(random, 2 * generation.reactsWithin));
    while (crash !== undefined) crash = await recover(round, crash);
    await Promise.all(round.calls);
  });
  search.watched.add(target);
}

async function crashWhileRunning(round: CrashRound): Promise<InjectedFault> {
  const { search, controls, target } = round;
  const { faultRandom: random, sleep } = controls;
  const load: Phase = { target, activity: 'under load', perform: () => sleep(times.longestWait) };
  const opening: Phase = { ...load, perform: () => sleep(random.int(...times.opening)) };
  let crash = await crashAtAny(round, opening, search.ledger.missed(load), 1);
  for (let attempt = 0; crash === undefined && attempt < attemptsPerRound; attempt++) {
    crash = await crashAtNext(round, search.ledger.takeTurn([load, ...hookPhases(round)], random));
  }
  if (crash !== undefined) return crash;
  controls.tellPlainKill(target === 'all' ? 'all nodes' : target);
  return controls.inject('kill', { target });
}

function hookPhases({ search, controls, target, calls }: CrashRound): Phase[] {
  const hooks = search.crashes.hooksAt?.(target) ?? {};
  return Object.entries(hooks).map(([name, hook]) => ({
    target,
    activity: `around a call of \`${name}\``,
    async perform() {
      const call = hook();
      calls.push(call);
      await call;
      await controls.sleep(times.afterHook);
    },
  }));
}

/** Restarts the node, and may crash it again while it recovers. Resolves to that crash, or else ends the watch. */
async function recover(round: CrashRound, crash: InjectedFault): Promise<InjectedFault | undefined> {
  const { search, controls, target, watch } = round;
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
  const isChosen = controls.faultRandom.chance(share);
  const isUnexplored = known.length === 0 && !search.watched.has(target);
  if (!isChosen && !isUnexplored) {
    // A traced start takes several times as long.
    await watch.stop();
    for (const phase of phases) await phase.perform();
    return undefined;
  }
  const trapped = known.length > 0 ? search.ledger.takeTurn(known, controls.faultRandom) : undefined;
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

/** Waits until the restarted nodes serve requests. A node may answer `inspect` long before it has rejoined. */
async function awaitService({ search, controls, target }: CrashRound): Promise<void> {
  const { clientNodes, now } = controls;
  const from = now();
  const restarted = clientNodes.filter((node) => target === 'all' || node === target);
  const { reactsWithin } = search.generation;
  const timeout = controls.allServe() ? catchUpTimeout(reactsWithin) : assumedCatchUp * reactsWithin;
  await controls.within(timeout, () => haveServed(controls, restarted, { from, to: now() }));
  await controls.sleep(times.afterStart);
}

export function haveServed({ soFar }: StepControls, nodes: readonly NodeId[], interval: Interval): boolean {
  const served = calledIn(soFar().operations, interval).filter(isOk);
  return served.length > 0 && nodes.every((node) => served.some((operation) => operation.node === node));
}

async function crashAtNext(round: CrashRound, phase: Phase): Promise<InjectedFault | undefined> {
  const { ledger } = round.search;
  const site = ledger.choose(phase, round.controls.faultRandom);
  if (site === undefined) return observe(round, phase);
  const crash = await crashAtAny(round, phase, [site], site.occurrence);
  if (crash === undefined) ledger.count(phase, site.name, 'misses');
  return crash;
}

/** Performs the phase, and crashes the target at one of the sites. Resolves to undefined if the phase ends first. */
async function crashAtAny(
  round: CrashRound,
  phase: Phase,
  sites: readonly CrashSite[],
  operation: number,
): Promise<InjectedFault | undefined> {
  if (sites.length === 0) return observe(round, phase);
  const { search, controls, target } = round;
  const names = sites.map(({ name }) => name);
  const options = {
    target,
    sites: names,
    operation,
    moment: 'before',
    ...drawCrash(round, sites),
    activity: phase.activity,
  };
  const crash = await controls.tryInject('crash-point', options, controls.sleep(times.arming).then(phase.perform));
  await collectSites(round, phase);
  if (crash === undefined) return undefined;
  const fault = controls.soFar().faults.findLast(({ nemesis }) => nemesis === 'crash-point');
  if (fault?.trap?.site === undefined) return controls.giveUp('a crash point could not be set');
  search.ledger.count(phase, fault.trap.site, 'crashes');
  controls.tellCrash(fault.what);
  return crash;
}

function drawCrash({ search, controls, nemeses }: CrashRound, sites: readonly CrashSite[]): JsonObject {
  const { faultRandom: random } = controls;
  // A kill leaves the same files before a sync as after it.
  const needsPower = nemeses.includes('power') && sites.every(({ call }) => call === 'sync');
  const by = needsPower ? 'power' : random.pick(nemeses);
  const crash = { by, ...(by === 'power' && mustNotTear(controls, search.crashes) && { tears: 'no' }) };
  if (random.chance(shares.untilAcknowledged))
    return { ...crash, holdMs: times.longestHold / 1e6, holdUntil: 'acknowledgement' };
  return { ...crash, holdMs: Math.round(timeUpTo(random, times.longestHold) / 1e6) };
}

async function observe(round: CrashRound, phase: Phase): Promise<undefined> {
  await phase.perform();
  await collectSites(round, phase);
}

/** A crash before the file is created or removed leaves no empty one. */
function isOfEmptyPidFile({ name, call }: CrashSite): boolean {
  const mayBeEmpty = call === 'write' || call === 'sync';
  return mayBeEmpty && /\.pid( |$)/.test(name);
}

async function collectSites({ search, controls, watch }: CrashRound, phase: Phase): Promise<void> {
  const { sites, lateStarts } = await watch.report();
  const spared = search.crashes.sparesPidFiles ? sites.filter((site) => isOfEmptyPidFile(site)) : [];
  for (const { name } of spared) {
    if (!search.spared.has(name)) controls.note(exemptionNote, 'pid-file');
    search.spared.add(name);
  }
  search.ledger.see(
    phase,
    sites.filter((site) => !spared.includes(site)),
  );
  search.lateStarts += lateStarts;
}
