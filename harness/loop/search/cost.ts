/**
 * Stops a simulated trial that takes far more CPU time than its peers. A node that loops makes simulated time crawl, so the
 * run's own limits could take hours.
 */
import { sum } from 'es-toolkit';
import { episodesOf } from '../../core/measure/episodes.ts';
import { formatDuration, percent } from '../../core/measure/format.ts';
import { isOk } from '../../core/measure/outcomes.ts';
import type { History, Nanos, NodeId } from '../../core/model/types.ts';
import type { EventWatch, TrialProbes } from '../../core/model/world.ts';
import type { TimeSpent } from '../../core/search/time-spent.ts';
import { BusyNode } from '../../core/util/errors.ts';
import { realMs, startCpuClock } from './cpu-time.ts';
import { TimeLedger } from './time-ledger.ts';

/** How far some trials have come together. A node that loops adds to neither number. */
export interface Work {
  readonly rounds: number;
  readonly successes: number;
}

export const workIn = (history: History): Work => ({
  rounds: Math.max(1, episodesOf(history).length),
  successes: history.operations.filter(isOk).length,
});

/** What some trials have done and cost together. */
export interface Effort extends Work {
  readonly trials: number;
  readonly cpuMs: number;
  /** The part of `cpuMs` before the first round. */
  readonly startMs: number;
  readonly simulated: Nanos;
}

export const noEffort: Effort = { trials: 0, cpuMs: 0, startMs: 0, simulated: 0, rounds: 0, successes: 0 };

export const addEfforts = (a: Effort, b: Effort): Effort => ({
  trials: a.trials + b.trials,
  cpuMs: a.cpuMs + b.cpuMs,
  startMs: a.startMs + b.startMs,
  simulated: a.simulated + b.simulated,
  rounds: a.rounds + b.rounds,
  successes: a.successes + b.successes,
});

/** An event of a Node.js program that has never returned. Only another execution can stop before it. */
export interface StuckEvent {
  readonly number: number;
  readonly because: string;
}

const factor = 10;
const spareMs = 20_000;
/** Before any trial has ended, a start may take `startMs`, and the run is measured by its own start. */
const withoutPeers = { startMs: 600_000, msPerRound: 60_000, msPerSuccess: 20 };
const checkEveryMs = 250;

/**
 * The CPU time that a trial may have used when it has come this far. One that does more than its peers may cost more.
 *
 * @param startMs the CPU time of its start. Undefined until that is over
 */
export function allowedMs(peers: Effort, { rounds, successes }: Work, startMs: number | undefined): number {
  if (peers.trials > 0) {
    const shareOfPeers = Math.max(1 / peers.trials, rounds / peers.rounds, successes / Math.max(1, peers.successes));
    return spareMs + factor * shareOfPeers * peers.cpuMs;
  }
  if (startMs === undefined) return withoutPeers.startMs;
  return factor * startMs + withoutPeers.msPerRound * rounds + withoutPeers.msPerSuccess * successes;
}

export interface CostLimit {
  /** `watchEvents` throws `BusyNode` if the trial must stop. */
  readonly probes: Required<Pick<TrialProbes, 'watchEvents' | 'workWatch'>>;
  /** What the trial with this history has done and cost. */
  measure(history: History): { readonly effort: Effort; readonly time: TimeSpent };
}

export function limitCost(peers: Effort, stuck?: StuckEvent, usedMs = startCpuClock()): CostLimit {
  const ledger = new TimeLedger();
  let checkedAt = realMs();
  let startMs: number | undefined;
  const watchEvents: EventWatch = (node, number, run) => {
    if (number === stuck?.number) throw new BusyNode(stuck.because, lookAtLog);
    const now = ledger.beginEvent(node, run);
    if (startMs === undefined && run.now() > 0) startMs = usedMs();
    if (now - checkedAt < checkEveryMs) return;
    checkedAt = now;
    const used = usedMs();
    if (used <= allowedMs(peers, workIn(run.soFar()), startMs)) return;
    const usual = peers.trials === 0 ? '' : ` (other trials: ${formatDuration((1e6 * peers.cpuMs) / peers.trials)})`;
    const cost = `${formatDuration(1e6 * used)} of CPU time${usual}`;
    throw new BusyNode(`${describeBusiest(ledger.byProgram)} of ${cost}.`, lookAtLog);
  };
  return {
    probes: { watchEvents, workWatch: ledger },
    measure(history) {
      const cpuMs = usedMs();
      const time = ledger.divide(cpuMs);
      return {
        time,
        effort: { trials: 1, cpuMs, startMs: time.starts, simulated: history.endedAt, ...workIn(history) },
      };
    },
  };
}

const lookAtLog = 'Look in its log for a loop, or for a flood of messages.';

function describeBusiest(msByNode: ReadonlyMap<NodeId, number>): string {
  const total = sum([...msByNode.values()]);
  const [[node, ms] = ['no node', 0]] = [...msByNode].sort(([, a], [, b]) => b - a);
  return `${node} was busy: it took ${percent(ms / Math.max(1, total))}`;
}
