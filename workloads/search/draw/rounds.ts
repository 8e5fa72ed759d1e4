/** The generator. Its rounds depend only on the abilities and the seed, and never on how earlier rounds of the run went. */

import { clamp, countBy } from 'es-toolkit';
import type { Tried } from '#harness/core/model/types';
import { addCounts } from '#harness/core/search/coverage';
import type { Ending, Round } from '#harness/core/search/round';
import type { Random } from '#harness/core/util/random';
import type { Abilities } from '../abilities.ts';
import { pickOrLeastTried, weighted } from '../draws.ts';
import { burst } from '../load.ts';
import type { Wanted } from '../witnesses/witnesses.ts';
import { faultKinds, faultsOfPrimary, longOutages, lostPrimaries, singleFaults } from './faults.ts';
import { acrossGroups } from './groups.ts';
import { interruptions } from './interruptions.ts';
import type { RoundKind } from './kind.ts';
import { failingMachines } from './machines.ts';
import { busyAbsences, operationKinds, restartsAfterPowerCuts } from './operations.ts';
import { situationsIn, withRarestSituation } from './situations.ts';
import { after, drawSwarm } from './swarm.ts';
import { kindFor, kindsFor, plainUpgrade, stillWanted, wantedInTrial } from './wanted.ts';

/**
 * The share of long trials, and their number of rounds. Short trials shrink well, but some bugs need an old cluster.
 */
const longTrials = { share: 0.015, rounds: [4, 12] } as const;
/** With `hasLastingFaults`, the other kinds get this many rounds each before the first single fault. */
const turnsBeforeLastingFaults = 2;
/** A search of a real server has about a hundred trials, of which the weights would give most kinds only two. */
const firstTrials = { ofEachKind: 8, share: 0.5 };
/** The shares of trials that begin with an upgrade or a crash of all nodes, because a bug may be only in the new release or after a recovery. */
const laterStarts = { upgraded: 0.25, restarted: 0.1 };
/** The share of trials with a power cut that end with a rolling restart. What a recovery has left on disk shows only at the next start. */
const secondStartShare = 0.25;
/**
 * The share of a search's trials that take, of this many rounds of their kind, the one with the rarest situation. A choice among all
 * kinds would nearly always be of mixed faults, which have the most situations, and would thin out each other kind.
 */
const rareSituations = { share: 0.25, candidates: 100 };
const hookIntervalsMs = [100, 300, 1000];
const slowServices = { fromMs: 2000, maxSlowness: 10 };

/** All kinds, in the order in which a long run first plays them. A single fault is the easiest to understand. */
const roundKinds = [...faultKinds, ...operationKinds, interruptions, failingMachines];

export const possibleKinds = (abilities: Abilities): RoundKind[] =>
  roundKinds.filter((kind) => kind.isPossible(abilities));

/** The kinds with which a long run begins. A run of the default length plays at least these, so the dearest is left out. */
export function firstKinds(abilities: Abilities): RoundKind[] {
  const kinds = possibleKinds(abilities)
    .filter((kind) => kind !== busyAbsences && kind.weight > 0)
    .flatMap((kind) => (kind === lostPrimaries ? faultsOfPrimary(abilities).map(() => kind) : kind));
  if (!abilities.hasLastingFaults) return kinds;
  const others = kinds.filter((kind) => ![singleFaults, lostPrimaries, longOutages].includes(kind));
  return [...Array.from({ length: turnsBeforeLastingFaults }, () => others).flat(), ...kinds];
}

/**
 * The witnesses with which a long run begins. The new release comes after the first round of each kind, of which one is an upgrade
 * under faults. But an upgrade may be impossible after a lasting fault.
 */
export function openingKinds(abilities: Abilities): RoundKind[] {
  const stages: Wanted['stage'][] = abilities.hasLastingFaults ? ['old', 'new'] : ['old'];
  return kindsFor(stillWanted(abilities).filter(({ stage }) => stages.includes(stage)));
}

/** Draws the rounds for these witnesses. */
export const drawWanted = (abilities: Abilities, random: Random, wanted: readonly Wanted[]): Round[] =>
  kindsFor(wanted).map(createDrawer(abilities, random));

/** The endless rounds of a long run: a burst, the witnesses, each kind once, and then each by its weight. */
export function* drawRounds(abilities: Abilities, random: Random, burstMs: number): IterableIterator<Round> {
  const drawRound = createDrawer(abilities, random);
  const laterStages: Wanted['stage'][] = abilities.hasLastingFaults ? ['last'] : ['new', 'last'];
  yield drawBurst(abilities, random, burstMs);
  yield* [...openingKinds(abilities), ...firstKinds(abilities)].map(drawRound);
  yield* kindsFor(stillWanted(abilities).filter(({ stage }) => laterStages.includes(stage))).map(drawRound);
  const cycle = weighted(possibleKinds(abilities), ({ weight }) => weight);
  for (;;) yield* cycle.length === 0 ? [drawBurst(abilities, random, burstMs)] : random.shuffle(cycle).map(drawRound);
}

/** The rounds of short trials, one after another on one cluster. */
export function* drawTrialsInARow(abilities: Abilities, random: Random, burstMs: number): IterableIterator<Round> {
  yield* drawWanted(abilities, random, wantedInTrial(abilities, random));
  for (let { tried } = abilities; ;) {
    const rounds = drawFreeTrial({ ...abilities, tried }, random, burstMs);
    yield* rounds;
    tried = withRounds(tried, rounds);
  }
}

const withRounds = (tried: Tried, rounds: readonly Round[]): Tried => ({
  ...tried,
  rounds: addCounts(
    tried.rounds ?? {},
    countBy(rounds, ({ kind }) => kind),
  ),
  situations: addCounts(tried.situations ?? {}, countBy(rounds.flatMap(situationsIn), String)),
});

/** The rounds of one trial on a fresh cluster. Missing witnesses come first. */
export function drawTrial(abilities: Abilities, random: Random, burstMs: number): Round[] {
  const own = random.split('witnesses');
  const wanted = wantedInTrial(abilities, own);
  if (wanted.length > 0) return drawWanted(abilities, own, wanted);
  const rounds = drawFreeTrial(abilities, random, burstMs);
  return [...drawLaterStart(abilities, own, rounds), ...rounds, ...drawSecondStart(abilities, own, rounds)];
}

function drawLaterStart(abilities: Abilities, random: Random, rounds: readonly Round[]): Round[] {
  const drawRound = createDrawer(abilities, random);
  const hasUpgrade = rounds.some(({ steps }) => steps.some(({ move }) => move.do === 'upgrade'));
  if (abilities.moves.includes('upgrade') && !hasUpgrade && random.chance(laterStarts.upgraded))
    return [drawRound(plainUpgrade)];
  const crash = abilities.wanted.find(({ means }) => means.do === 'fault' && means.hitsAll);
  return crash !== undefined && random.chance(laterStarts.restarted) ? [drawRound(kindFor(crash.means))] : [];
}

function drawSecondStart(abilities: Abilities, random: Random, rounds: readonly Round[]): Round[] {
  const cutsPower = rounds.some(({ steps }) => steps.some(({ move }) => 'by' in move && move.by === 'power'));
  if (!cutsPower || !restartsAfterPowerCuts.isPossible(abilities) || !random.chance(secondStartShare)) return [];
  return [createDrawer(abilities, random)(restartsAfterPowerCuts)];
}

function drawFreeTrial(abilities: Abilities, random: Random, burstMs: number): Round[] {
  const drawRound = createDrawer(abilities, random);
  const kinds = weighted(possibleKinds(abilities), (kind) => kind.weightInTrials?.(abilities) ?? kind.trials.weight);
  // A service that survives nothing may have no other round that calls its hooks.
  const needsBursts = abilities.hasBackgroundHooks && kinds.every(({ hookShare }) => hookShare === 0);
  if (kinds.length === 0 || (needsBursts && random.chance(0.5))) return [drawBurst(abilities, random, burstMs)];
  if (random.chance(longTrials.share)) {
    const rounds = Array.from({ length: random.int(...longTrials.rounds) }, () => drawRound(random.pick(kinds)));
    return [drawBurst(abilities, random, burstMs), ...rounds];
  }
  const kind = pickKind(random, kinds, abilities);
  const rare = drawRareSituation(abilities, random, kind);
  if (rare !== undefined) return [rare];
  const others = kinds.filter((other) => other !== kind);
  const length = kind.earlierRounds === undefined || others.length === 0 ? 0 : random.int(0, kind.earlierRounds);
  // Each kind has the same chance, since the rare ones leave the most behind.
  const earlier = Array.from({ length }, () => drawRound(random.pick([...new Set(others)])));
  return [...earlier, ...Array.from({ length: kind.trials.rounds }, () => drawRound(kind))];
}

function drawRareSituation(abilities: Abilities, random: Random, kind: RoundKind): Round | undefined {
  const { tried, isReplicated } = abilities;
  const isOneRound = kind.trials.rounds === 1 && kind.earlierRounds === undefined;
  if (tried.situations === undefined || !isReplicated || !isOneRound) return undefined;
  if (!random.chance(rareSituations.share)) return undefined;
  const drawRound = createDrawer(abilities, random);
  const candidates = Array.from({ length: rareSituations.candidates }, () => drawRound(kind));
  return withRarestSituation(candidates, tried);
}

function pickKind(random: Random, kinds: readonly RoundKind[], abilities: Abilities): RoundKind {
  const effortOf = (kind: RoundKind): number => effortSpentOn(kind, abilities);
  const isEarly = abilities.tried.rounds !== undefined && kinds.some((kind) => effortOf(kind) < firstTrials.ofEachKind);
  return pickOrLeastTried(random, kinds, effortOf, isEarly ? firstTrials.share : undefined);
}

/** In short trials of the usual cost. */
const effortSpentOn = ({ name, trials: { rounds, cost = 1 } }: RoundKind, { tried }: Abilities): number =>
  (cost * (tried.rounds?.[name] ?? 0)) / rounds;

function createDrawer(given: Abilities, random: Random): (kind: RoundKind) => Round {
  const abilities = { ...given, faults: random.shuffle(given.faults) };
  const turns = new Map<RoundKind, number>();
  return (kind) => {
    const turn = turns.get(kind) ?? drawStream(random);
    turns.set(kind, turn + 1);
    const drafts = acrossGroups(kind.draw(drawSwarm(abilities, random), turn), abilities, random);
    return {
      kind: kind.name,
      stream: drawStream(random),
      rate: abilities.isReplicated
        ? Math.ceil((random.pick(kind.rates) * abilities.rate) / slownessOf(abilities))
        : abilities.rate,
      ...drawHooks(abilities, random, kind.hookShare),
      steps: drafts.map((draft) => ({ stream: drawStream(random), ...draft })),
      ending: abilities.electsLeader ? drawEnding(kind, abilities, random) : 'read',
    };
  };
}

/** Draws a round of fast load without faults. Compactions and full buffers need many operations without a restart. */
const drawBurst = (abilities: Abilities, random: Random, lengthMs: number): Round => ({
  kind: 'load without faults',
  stream: drawStream(random),
  rate: burst.speedUp * abilities.rate,
  ...drawHooks(abilities, random, singleFaults.hookShare),
  steps: [{ stream: drawStream(random), ...after(lengthMs, 'all', { do: 'silence' }) }],
  ending: 'read',
});

const drawHooks = (abilities: Abilities, random: Random, share: number): Pick<Round, 'hooksEveryMs'> =>
  abilities.hasBackgroundHooks && random.chance(share)
    ? { hooksEveryMs: Math.round(random.pick(hookIntervalsMs) * slownessOf(abilities)) }
    : {};

/** The rounds of a service that reacts slowly are long, and at the usual rates their load and audits would take most of the time. */
const slownessOf = ({ reactsWithinMs }: Abilities): number =>
  clamp(reactsWithinMs / slowServices.fromMs, 1, slowServices.maxSlowness);

/** Making each node lead takes several timeouts, which for a slow service is many times as long as the faults of the round. */
function drawEnding({ endings }: RoundKind, abilities: Abilities, random: Random): Ending {
  const slowness = slownessOf(abilities);
  return slowness === 1 || random.chance(1 / slowness) ? random.pick(endings) : 'read';
}

const drawStream = (random: Random): number => random.int(0, 999_999_999);
