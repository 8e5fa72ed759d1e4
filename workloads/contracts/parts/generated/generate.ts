/**
 * Generates a long history: a burst without faults, and then rounds of load, one fault, and a look at the result.
 *
 * Each seed turns on another subset of the faults and hooks, because one of them can hide the bug that another would show
 * (swarm testing, Groce et al. 2012).
 */
import { formatCount } from '../../../../harness/core/measure/format.ts';
import { injectedFaults, loadOperations } from '../../../../harness/core/measure/phases.ts';
import { milliseconds, seconds } from '../../../../harness/core/model/define.ts';
import {
  type HookOutcome,
  hookFault,
  hookOutcomeNote,
  type StepControls,
} from '../../../../harness/core/model/steps.ts';
import type { Fault, Nanos, Operation } from '../../../../harness/core/model/types.ts';
import { groupBy, groupsOf } from '../../../../harness/core/util/groups.ts';
import type { Random } from '../../../../harness/core/util/random.ts';
import { isOk } from '../history.ts';
import { notesOf } from '../limits.ts';
import { type Activity, alongside, atRandom, type RandomHook } from './background.ts';
import type { FaultChoice } from './faults.ts';

/** What a contract contributes. */
export interface Generation {
  /** Sends the next operation of a client. */
  operate(client: number): Promise<Operation>;
  /** Operations per second over all clients, if the service is that fast. The opening burst is faster. */
  readonly rate: number;
  /** Only those under which the promises hold. */
  readonly faults: readonly FaultChoice[];
  readonly hooks: readonly RandomHook[];
  /** How long the service takes to react to a fault, such as an election timeout. Faults are shorter and longer than this. */
  readonly reactsWithin: Nanos;
  /**
   * Waits until the service is back, and reads what the next writes would cover up. No load runs meanwhile. It must not start with
   * new work, which could wake a service that is stuck.
   */
  verify(): Promise<void>;
}

export const clients = 6;
/** The chance that a seed turns on one kind of fault, one hook or one feature. */
const keptShare = 0.75;
/** Compactions and full buffers need many operations without a restart. */
const burst = { shareOfRun: 0.2, speedUp: 5 };
const pauseAfterError = milliseconds(200);
/** A fault lasts this many times `reactsWithin`. */
const faultLengths = [0.1, 0.5, 1.5, 2.5];
/** The ranges of the pauses of a round, in milliseconds. Longer ones leave time for fewer faults. */
const pausesMs = {
  /** With less, a fault would find little new data to harm. */
  beforeFault: [300, 1500],
  /** With more, the node would have recovered before it is hit again. */
  beforeSecondHit: [0, 100],
  afterHeal: [0, 500],
} as const;
/** The share of rounds in which the load stops with the fault, if the seed has silences. New work could wake a stuck service. */
const silentShare = 0.5;
/** The share of restarts that are hit again, if the seed does that. */
const secondHitShare = 0.3;
/** With fewer successes, the history shows less than a script does. */
const minSuccesses = 100;

/** Whether this seed turns on a feature, such as deletes. Ask once for each. */
export const turnsOn = (random: Random): boolean => random.chance(keptShare);

/** The steps of a generated history. Resolves with what it contained. */
export async function generate(controls: StepControls, generation: Generation): Promise<string> {
  const { random, duration, now, sleep } = controls;
  const { rate, reactsWithin, verify } = generation;
  const end = now() + duration;
  const faults = chooseFaults(random, generation.faults);
  const chosenHooks = generation.hooks.filter(() => turnsOn(random));
  const hooks = atRandom(controls, chosenHooks);
  const hasSilences = turnsOn(random);
  const hitsRecoveries = turnsOn(random);
  const loadAt = (pace: number): Activity[] => [...clientsAt(controls, generation, pace), ...hooks];

  async function round(choice: FaultChoice | undefined, stopLoad: () => void): Promise<void> {
    await sleep(milliseconds(random.int(...pausesMs.beforeFault)));
    const fault = await choice?.inject();
    if (choice === undefined || fault === undefined) return;
    const isSilent = hasSilences && random.chance(silentShare);
    if (isSilent) stopLoad();
    await sleep(random.pick(faultLengths) * reactsWithin);
    await fault.heal();
    if (choice.restarts && hitsRecoveries && random.chance(secondHitShare)) {
      await sleep(milliseconds(random.int(...pausesMs.beforeSecondHit)));
      const secondHit = await choice.inject();
      await secondHit?.heal();
    }
    if (!isSilent) await sleep(milliseconds(random.int(...pausesMs.afterHeal)));
  }

  await alongside(controls, loadAt(burst.speedUp * rate), () => sleep(burst.shareOfRun * duration));
  await verify();
  // Every choice has its turn before one is repeated.
  let waiting: FaultChoice[] = [];
  do {
    if (waiting.length === 0) waiting = random.shuffle(faults);
    await alongside(controls, loadAt(rate), (stopLoad) => round(waiting.pop(), stopLoad));
    await verify();
  } while (now() < end);

  const proof = proofOf(controls, faults.length > 0);
  // One kind of fault may use the nemesis of another, as a takeover on slow links does.
  const used = [...faults.map(({ kind }) => kind), ...injectedFaults(controls.soFar()).map(({ nemesis }) => nemesis)];
  const turnedOff = [...new Set(generation.faults.map(({ kind }) => kind))].filter((kind) => !used.includes(kind));
  if (chosenHooks.length < generation.hooks.length) turnedOff.push(chosenHooks.length === 0 ? 'hooks' : 'some hooks');
  return turnedOff.length === 0 ? proof : `${proof}; left to other seeds: ${turnedOff.join(', ')}`;
}

/** At least one kind stays. */
function chooseFaults(random: Random, all: readonly FaultChoice[]): FaultChoice[] {
  if (all.length === 0) return [];
  const kinds = groupsOf(all, ({ kind }) => kind);
  const kept = kinds.filter(() => turnsOn(random));
  return kept.length > 0 ? kept.flat() : [...random.pick(kinds)];
}

const clientsAt = ({ random, sleep }: StepControls, { operate }: Generation, rate: number): Activity[] =>
  Array.from({ length: clients }, (_, client) => ({
    pause: () => random.exponential(seconds(clients) / rate),
    async perform() {
      if (!isOk(await operate(client))) await sleep(pauseAfterError);
    },
  }));

function proofOf({ soFar, giveUp }: StepControls, expectsFaults: boolean): string {
  const operations = loadOperations(soFar());
  const successes = operations.filter(isOk).length;
  const served = `${formatCount(successes)} of ${formatCount(operations.length)} operations succeeded`;
  if (successes < minSuccesses) giveUp(`only ${served}: raise --duration`);
  const faults = injectedFaults(soFar()).filter(({ nemesis }) => nemesis !== hookFault);
  const hooks = injectedFaults(soFar()).filter(({ nemesis }) => nemesis === hookFault);
  const skipped = soFar().faults.filter((fault) => fault.skipped !== undefined);
  if (expectsFaults && faults.length === 0) giveUp(`every fault was skipped (${skipped[0]?.skipped ?? 'no target'})`);
  const parts = [served, `faults: ${tally(faults) || 'none'}`];
  const { length: completed } = notesOf<HookOutcome>(soFar(), hookOutcomeNote).filter(({ type }) => type === 'ok');
  if (hooks.length > 0) parts.push(`hooks: ${tally(hooks)}, of which ${formatCount(completed)} succeeded`);
  if (skipped.length > 0) parts.push(`not possible: ${tally(skipped)}`);
  return parts.join('; ');
}

/** "3 kill, 2 pause" */
function tally(faults: readonly Fault[]): string {
  const byName = groupBy(faults, ({ nemesis, options }) => (nemesis === hookFault ? `\`${options.action}\`` : nemesis));
  return [...byName].map(([name, { length }]) => `${formatCount(length)} ${name}`).join(', ');
}
