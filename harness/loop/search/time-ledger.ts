/**
 * Finds out where the time of a simulated trial goes. Only one program runs at a time, so the real time from one event to the next is
 * that of the first. A busy host stretches all of them alike, so these times only give the shares of the trial's CPU time.
 */
import { getCallSites } from 'node:util';
import { mapValues, sum } from 'es-toolkit';
import type { Nanos, NodeId } from '../../core/model/types.ts';
import { clientsId, type WatchedRun, type WorkWatch } from '../../core/model/world.ts';
import { episodeNote } from '../../core/search/round.ts';
import type { TimeSpent } from '../../core/search/time-spent.ts';
import { dependencyOf } from '../../core/util/stack.ts';
import { realMs } from './cpu-time.ts';

/** A poll that has no answer after this long is only waiting, and the events are for something else. */
const longestPoll: Nanos = 50e6;
/** A stack trace is slow, so one timeout stands for this many. It is a prime, so that no period of a driver hides from it. */
const timeoutsPerSample = 61;
const framesOfTimer = 8;
const lookEveryMs = 5;

interface Poll {
  readonly name: string;
  readonly from: Nanos;
}

type Totals = Map<string, number>;

const addTo = (totals: Totals, name: string, ms: number): unknown => totals.set(name, (totals.get(name) ?? 0) + ms);

export class TimeLedger implements WorkWatch {
  /** The real milliseconds of the events of each program, also in its start. */
  readonly byProgram: Totals = new Map();
  readonly #began: number;
  readonly #clock: () => number;
  readonly #causes: Totals = new Map();
  readonly #polls = new Set<Poll>();
  /** Those of the start, once it is over. */
  #start: { readonly ms: number; readonly byProgram: Totals } | undefined;
  #hasRounds = false;
  #lookedAt = 0;
  #timeouts = 0;
  #running: NodeId | undefined;
  #firing: { readonly name: string; readonly weight: number } | undefined;
  #eventAt: number;
  #sinceBoot: Nanos = 0;

  constructor(clock = realMs) {
    this.#clock = clock;
    this.#began = clock();
    this.#eventAt = this.#began;
  }

  /** Ends the last event. Returns the real time. */
  beginEvent(program: NodeId, run: WatchedRun): number {
    const now = (run.realMs ?? this.#clock)();
    const ms = now - this.#eventAt;
    if (this.#running !== undefined) addTo(this.byProgram, this.#running, ms);
    if (this.#firing !== undefined) addTo(this.#causes, this.#firing.name, ms * this.#firing.weight);
    else if (this.#polls.size > 0) this.#chargePoll(ms);
    this.#firing = undefined;
    this.#running = program;
    this.#eventAt = now;
    this.#sinceBoot = run.sinceBoot();
    if (!this.#hasRounds) this.#lookForEndOfStart(run);
    return now;
  }

  readonly poll = (name: string): (() => void) => {
    const poll = { name: `the poll ${name}`, from: this.#sinceBoot };
    this.#polls.add(poll);
    return () => void this.#polls.delete(poll);
  };

  timer(repeats: boolean): (() => void) | undefined {
    if (this.#running !== clientsId || (!repeats && ++this.#timeouts % timeoutsPerSample !== 0)) return undefined;
    const packages = getCallSites(framesOfTimer).flatMap(({ scriptName }) => dependencyOf(scriptName)?.name ?? []);
    const driver = packages.find((name) => name !== 'pitchpole');
    if (driver === undefined) return undefined;
    const firing = { name: `the timers of \`${driver}\``, weight: repeats ? 1 : timeoutsPerSample };
    return () => {
      this.#firing = firing;
    };
  }

  /** Divides the CPU time of the whole trial. */
  divide(cpuMs: number): TimeSpent {
    const elapsed = this.#clock() - this.#began;
    const scale = (ms: number): number => Math.round((cpuMs * ms) / elapsed);
    const start = this.#start ?? { ms: this.#eventAt - this.#began, byProgram: this.byProgram };
    const later = mapValues(Object.fromEntries(this.byProgram), (ms, id) => ms - (start.byProgram.get(`${id}`) ?? 0));
    const { [clientsId]: clients = 0, ...nodes } = later;
    return {
      starts: scale(start.ms),
      nodes: mapValues(nodes, scale),
      clients: scale(clients),
      pitchpole: scale(elapsed - start.ms - sum(Object.values(later))),
      causes: mapValues(Object.fromEntries(this.#causes), scale),
    };
  }

  #chargePoll(ms: number): void {
    for (const poll of this.#polls) if (this.#sinceBoot - poll.from > longestPoll) this.#polls.delete(poll);
    const [first] = this.#polls;
    if (first !== undefined) addTo(this.#causes, first.name, ms);
  }

  /** A cluster may still form after the run's clock has begun. In a test without rounds, only that tells the end of the start. */
  #lookForEndOfStart({ now, soFar }: WatchedRun): void {
    if (now() === 0 || this.#eventAt - this.#lookedAt < lookEveryMs) return;
    this.#lookedAt = this.#eventAt;
    this.#hasRounds = soFar().events.some(({ name }) => name === episodeNote);
    if (this.#hasRounds || this.#start === undefined)
      this.#start = { ms: this.#eventAt - this.#began, byProgram: new Map(this.byProgram) };
  }
}
