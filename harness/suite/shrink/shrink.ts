/**
 * From a run that failed to the smallest run that still fails with the same anomaly: fewer faults, fewer operations,
 * fewer nodes, less time (delta debugging, Zeller & Hildebrandt 2002). In the simulator, where a run takes milliseconds.
 *
 * What is left out changes everything after it, since the draws of the network fall on other messages.
 * So nothing is concluded from a part: each candidate is run, and only a run that fails counts. A candidate that does not
 * fail gets a few other seeds before it is given up, once none fails at the first try any more: a script that fails for any
 * luck is as good.
 */
import { createHash } from 'node:crypto';
import type {
  History,
  Nanos,
  Operation,
  ScheduledFault,
  ScriptOperation,
  VariantSettings,
} from '../../core/model/types.ts';
import { assert } from '../../core/util/errors.ts';
import type { FullRunResult } from '../../run/run.ts';
import { variantOf } from '../../run/run-config.ts';
import { scriptOf } from '../../run/script.ts';
import { minimize } from './minimize.ts';
import { type Circumstances, drawnSettings, failedAt, runScript, type SeededScript } from './seeded-script.ts';

export interface ShrinkOptions extends Circumstances {
  /** The run that failed. */
  readonly history: History;
  /** What must still be found, by name. */
  readonly anomaly: string;
  /** When it was there in that run (`failedAt`): what came later is left out first of all. */
  readonly until?: Nanos;
  /** How long to go on, in milliseconds of the wall clock (for ever). The best so far is the answer. */
  readonly limitMs?: number;
  /** The same in runs, for an answer that does not depend on the machine. */
  readonly mostRuns?: number;
  readonly signal?: AbortSignal;
  /** Told after each candidate. */
  progress?(state: ShrinkProgress): void;
}

export interface ShrinkProgress {
  readonly runs: number;
  readonly operations: number;
  readonly faults: number;
  readonly nodes: number;
}

export interface Shrunk {
  readonly seeded: SeededScript;
  /** The run of the script. */
  readonly run: FullRunResult;
  readonly runs: number;
  readonly milliseconds: number;
  /** False where the limit came first: it may be smaller still. */
  readonly finished: boolean;
}

interface Failing {
  readonly seeded: SeededScript;
  readonly run: FullRunResult;
}

/** Seeds that a candidate gets at last, beyond its own. Before that, another candidate is the better use of a run. */
const otherSeeds = 2;

/** Without it, a run that fails however short it is would be halved for ever. */
const finestStep: Nanos = 1_000_000;

/** Undefined where the told run does not fail as the generated one did, on any of a few seeds. */
export async function shrink(options: ShrinkOptions): Promise<Shrunk | undefined> {
  const quick = await search(options, false);
  if (quick === undefined || !(await failsWithoutFlaw(options, quick.seeded))) return quick;
  // It has left out what a checker relies on, such as one of the last reads. That is rare, so only now is every candidate run twice.
  const { limitMs = Number.POSITIVE_INFINITY } = options;
  const careful = await search({ ...options, limitMs: limitMs - quick.milliseconds }, true);
  if (careful === undefined) return quick;
  return { ...careful, runs: quick.runs + careful.runs, milliseconds: quick.milliseconds + careful.milliseconds };
}

/** A script that convicts the fixed variant too shows nothing of the flaw. */
async function failsWithoutFlaw(options: ShrinkOptions, seeded: SeededScript): Promise<boolean> {
  const { target, flaw, scenario, twin } = options;
  if (flaw === undefined || twin !== 'flawed') return false;
  const unswitched = Object.entries(seeded.variant ?? options.variant).filter(([name]) => !(name in flaw.switches));
  const variant = { ...variantOf(target, flaw, scenario, 'fixed'), ...Object.fromEntries(unswitched) };
  const { valid } = await runScript({ ...options, twin: 'fixed' }, { ...seeded, variant });
  return valid === 'invalid';
}

/** @param needsFlaw only scripts count that do not convict the fixed variant */
async function search(options: ShrinkOptions, needsFlaw: boolean): Promise<Shrunk | undefined> {
  const began = performance.now();
  const {
    history,
    scenario,
    target,
    limitMs = Number.POSITIVE_INFINITY,
    mostRuns = Number.POSITIVE_INFINITY,
    signal,
  } = options;
  let runs = 0;
  let best: Failing | undefined;
  let luck = 0;
  /** What did not fail: each round of steps comes by many of the candidates of the one before. */
  const inVain = new Set<string>();
  const late = (): boolean => runs >= mostRuns || performance.now() - began > limitMs || signal?.aborted === true;

  const fails = async (candidate: SeededScript, others = luck): Promise<boolean> => {
    for (let extra = 0; extra <= others; extra++) {
      if (best !== undefined && late()) return false;
      const seeded = { ...candidate, seed: (candidate.seed + extra) >>> 0 };
      const name = digestOf(seeded);
      if (inVain.has(name)) continue;
      runs++;
      const run = await attempt(seeded);
      const shows = run?.valid === 'invalid' && run.anomalies.includes(options.anomaly);
      if (shows && !(needsFlaw && (await failsWithoutFlaw(options, seeded)))) {
        best = { seeded, run };
        const { nodes, schedule, story } = seeded;
        options.progress?.({ runs, nodes, faults: schedule.length, operations: story.operations.length });
        return true;
      }
      inVain.add(name);
    }
    return false;
  };
  /** The run that was given must be possible; a smaller one need not be (a fault names a node that is gone). */
  const attempt = (seeded: SeededScript): Promise<FullRunResult | undefined> =>
    best === undefined ? runScript(options, seeded) : runScript(options, seeded).catch(() => undefined);
  const found = (): Failing => {
    assert(best !== undefined, 'nothing is shrunk before the whole script has failed');
    return best;
  };
  const now = (): SeededScript => found().seeded;

  const whole: SeededScript = {
    seed: history.header.seed,
    nodes: history.header.nodes.length,
    schedule: history.header.schedule.map((fault, stream) => ({ ...fault, stream: fault.stream ?? stream })),
    story: history.header.story ?? scriptOf(history, scenario.duration),
    stalls: history.header.stalls === true,
    variant: options.variant,
  };
  const { until = Number.POSITIVE_INFINITY } = options;
  const begun = until < whole.story.duration && (await fails(endedAt(whole, until), 0));
  if (!begun && !(await fails(whole, 20))) return undefined;
  const first = found();
  await descendTwice([
    withoutStalls,
    usualSettings,
    onlyNamed,
    shorten,
    fewerFaults,
    fewerOperations,
    fewerNodes,
    shorterFaults,
  ]);
  if (isLong(now()) && !late()) {
    const long = found();
    best = first;
    await descendTwice([
      withoutStalls,
      usualSettings,
      onlyNamed,
      fewerOperations,
      fewerFaults,
      fewerNodes,
      shorterFaults,
      shorten,
    ]);
    if (sizeOf(long.seeded) < sizeOf(now())) best = long;
  }
  const { seeded, run } = found();
  return { seeded, run, runs, milliseconds: performance.now() - began, finished: !late() };

  /** In haste, then with patience. */
  async function descendTwice(steps: readonly (() => Promise<unknown>)[]): Promise<void> {
    for (luck = 0; luck <= otherSeeds; luck += otherSeeds) await descend(steps);
  }

  /** Takes these steps in turn until none of them makes it smaller. */
  async function descend(steps: readonly (() => Promise<unknown>)[]): Promise<void> {
    for (let size = Number.POSITIVE_INFINITY; sizeOf(now()) < size && !late(); ) {
      size = sizeOf(now());
      for (const step of steps) await step();
    }
  }

  async function withoutStalls(): Promise<void> {
    if (now().stalls === true) await fails({ ...now(), stalls: false });
  }

  /** Limits that the seed drew are left out too, but for those without which it does not fail. */
  async function usualSettings(): Promise<void> {
    const { variant = options.variant } = now();
    const drawn = drawnSettings(options, variant);
    const usual = (kept: readonly (typeof drawn)[number][]): VariantSettings =>
      Object.fromEntries(drawn.filter((one) => !kept.includes(one)).map(([name, value]) => [name, value]));
    if (drawn.length > 0) await minimize(drawn, (kept) => fails({ ...now(), variant: { ...variant, ...usual(kept) } }));
  }

  function fewerFaults(): Promise<unknown> {
    return minimize(now().schedule, (schedule) => fails({ ...now(), schedule }));
  }

  function fewerOperations(): Promise<unknown> {
    const { operations: all } = now().story;
    return minimize(all, (operations) => fails({ ...now(), story: { ...now().story, operations } }));
  }

  /** Often those that the verdict names are enough, or those of their keys, and a hundred others go at one stroke. */
  async function onlyNamed(): Promise<void> {
    const named = namedBy(found().run, options.anomaly);
    if (named.length === 0) return;
    const keys = new Set(named.map(({ key }) => key));
    const isNamed = (one: ScriptOperation): boolean => named.some((other) => isSame(one, other));
    for (const keeps of [isNamed, ({ key }: ScriptOperation) => keys.has(key)]) {
      const { operations: all, duration } = now().story;
      const operations = all.filter(keeps);
      if (operations.length < all.length && (await fails({ ...now(), story: { duration, operations } }))) return;
    }
  }

  /**
   * Ends the load earlier: where the anomaly was there, then at half the time, then tries less. Faults and operations behind the
   * end go with it.
   */
  async function shorten(): Promise<void> {
    let end: Nanos = 0;
    while (end < now().story.duration) {
      end = failedAt(found().run, options.anomaly) ?? Number.POSITIVE_INFINITY;
      if (end >= now().story.duration || !(await fails(endedAt(now(), end), 0))) break;
    }
    // It fails at the very end: that it would do so earlier as well is worth a run only when runs have become short.
    if (end === now().story.duration && luck === 0) return;
    for (let step = now().story.duration / 2; step > Math.max(now().story.duration / 16, finestStep); ) {
      const duration = Math.round(now().story.duration - step);
      if (duration <= 0 || !(await fails(endedAt(now(), duration), 0))) step /= 2;
    }
  }

  async function fewerNodes(): Promise<void> {
    for (let nodes = 1; nodes < now().nodes; nodes++) {
      const names = Object.keys(target.roles(nodes));
      const fits = ({ node }: ScriptOperation): boolean => node === undefined || names.includes(node);
      const operations = now().story.operations.map((one) => (fits(one) ? one : withoutNode(one)));
      if (await fails({ ...now(), nodes, story: { ...now().story, operations } })) return;
    }
  }

  async function shorterFaults(): Promise<void> {
    for (let index = 0; index < now().schedule.length; index++) {
      for (const share of [0.25, 0.5]) {
        const fault = now().schedule[index] as ScheduledFault;
        const lasts = Math.round(fault.lasts * share);
        if (await fails({ ...now(), schedule: now().schedule.with(index, { ...fault, lasts }) }, 0)) break;
      }
    }
  }
}

/**
 * Who ends the load first may end it at the only moment at which that script still fails, and then every operation is needed
 * for its timing: a script that is longer than a person reads is worth another way down.
 */
const isLong = ({ story, schedule }: SeededScript): boolean => story.operations.length >= 10 || schedule.length >= 3;

/** The operations that prove it. */
const namedBy = ({ verdicts, history }: FullRunResult, anomaly: string): readonly Operation[] =>
  verdicts
    .flatMap(({ anomalies }) => anomalies)
    .filter(({ name }) => name === anomaly)
    .flatMap(({ operations }) => operations.flatMap((index) => history.operations[index] ?? []));

const isSame = (one: ScriptOperation, other: Operation): boolean =>
  one.process === other.process && one.action === other.action && one.key === other.key && one.input === other.input;

/** Tells one candidate from another; the operations of a long one would fill the memory. */
const digestOf = (candidate: SeededScript): string =>
  createHash('sha1').update(JSON.stringify(candidate)).digest('base64');

const sizeOf = ({ nodes, schedule, story, stalls }: SeededScript): number =>
  nodes + schedule.length + story.operations.length + Number(stalls) + story.duration / 1e12;

function endedAt(seeded: SeededScript, duration: Nanos): SeededScript {
  const schedule = seeded.schedule
    .filter(({ at }) => at < duration)
    .map((fault) => ({ ...fault, lasts: Math.min(fault.lasts, duration - fault.at) }));
  const operations = seeded.story.operations.filter(({ at, phase }) => phase === 'final' || at < duration);
  return { ...seeded, schedule, story: { duration, operations } };
}

function withoutNode({ node: _, ...operation }: ScriptOperation): ScriptOperation {
  return operation;
}
