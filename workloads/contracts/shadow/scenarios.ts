/** Situations in which mirroring may harm production, or report the wrong differences. */
import { seconds } from '../../../harness/core/model/define.ts';
import type { StepControls } from '../../../harness/core/model/steps.ts';
import type { JsonObject, Nanos, NodeId } from '../../../harness/core/model/types.ts';
import type { Checker } from '../../../harness/core/model/verdict.ts';
import { needsHook, type ScenarioDefinition } from '../parts/definition.ts';
import { type Dependency, degrade } from '../parts/dependency.ts';
import { callerThrough, callsOf, forwardedTo, openAtOnce } from '../parts/forwarding.ts';
import { limit, type Measurement, notesOf } from '../parts/limits.ts';
import { copiesShare, delaysOf, exactCopies, leastCalls, productionUnaffected } from './checkers.ts';
import type { Promises } from './options.ts';

interface Mirror extends StepControls {
  readonly promises: Promises;
  /** Sends calls one after another, enough for about this many copies. Returns how many arrived. */
  copy(wanted: number): Promise<number>;
  /** The same during a fault. */
  copyWhile(which: Dependency, fault: JsonObject, wanted: number): Promise<number>;
}

interface MirrorScenario extends Omit<ScenarioDefinition<Promises>, 'plan'> {
  checkers(promises: Promises): readonly Checker[];
  steps(mirror: Mirror): Promise<string>;
}

const scenario = ({ checkers, steps, ...texts }: MirrorScenario): ScenarioDefinition<Promises> => ({
  ...texts,
  plan: ({ promises }) => ({
    duration: seconds(5 + 1 / promises.share),
    // In a shrunk run, no step waits for the last copies.
    settle: seconds(1),
    nemeses: ['dependency'],
    checkers: checkers(promises),
    steps: async (controls) => steps(await mirrorOf(controls, promises)),
  }),
});

/** How long a copy or a comparison may wait in a queue. */
const patience: Nanos = seconds(5);

async function mirrorOf(controls: StepControls, promises: Promises): Promise<Mirror> {
  const { soFar, now, within } = controls;
  const call = await callerThrough(controls, promises.production);
  const isDelayed = (): boolean =>
    delaysOf(soFar(), promises).some(({ value }) => value > promises.addedDelay + seconds(0.25));
  const copy: Mirror['copy'] = async (wanted) => {
    const since = now();
    const copies = (): number => callsOf(forwardedTo(soFar(), promises.shadow, since)).length;
    for (let sent = 0; sent < wanted / promises.share && (sent < leastCalls || !isDelayed()); sent++) await call();
    await within(patience, () => copies() > 0);
    for (let seen = 0; seen < Math.min(wanted, copies()); ) {
      seen = copies();
      await within(seconds(1), () => copies() > seen || seen >= wanted);
    }
    return copies();
  };
  return {
    ...controls,
    promises,
    copy,
    async copyWhile(which, options, wanted) {
      const fault = await degrade(controls, which, options);
      const copies = await copy(wanted);
      await fault.heal();
      return copies;
    },
  };
}

const productionFalters = scenario({
  name: 'production-falters',
  about: 'Both versions work for 100 calls. Then production is slower than the shadow, and then it fails.',
  checkers: (promises) => [copiesShare(promises), exactCopies(promises), productionUnaffected(promises)],
  async steps({ promises: { production, share }, copy, copyWhile, giveUp }) {
    await copy(100 * share);
    const slow =
      (await copyWhile(production, { latencyMs: 100 }, 10)) || giveUp('no call was copied while production was slow');
    return `${slow} calls were copied while production was slow, and ${await copyWhile(production, {}, 5)} while it failed`;
  },
});

const shadowFails = scenario({
  name: 'shadow-fails',
  about: 'The shadow answers with errors, and then closes every connection.',
  checkers: (promises) => [productionUnaffected(promises)],
  async steps({ promises: { shadow }, copy, copyWhile, giveUp }) {
    await copy(5);
    const errors = (await copyWhile(shadow, {}, 15)) || giveUp('no copy reached the failing shadow');
    return `${errors} copies got an error, and ${await copyWhile(shadow, { failure: 'close' }, 15)} a closed connection`;
  },
});

const shadowHangs = scenario({
  name: 'shadow-hangs',
  about: 'The shadow answers nothing, while enough calls are copied to fill a pool of 100 connections.',
  checkers: (promises) => [
    limit({
      promise: 'addedDelay',
      atMost: promises.addedDelay,
      unit: 'time',
      anomaly: 'late-answer',
      measure: (history) => delaysOf(history, promises),
    }),
    limit({
      promise: 'maxCopies',
      atMost: promises.maxCopies,
      unit: 'requests',
      anomaly: 'too-many-copies',
      measure: (history) => openAtOnce(history, promises.shadow),
    }),
    productionUnaffected(promises),
  ],
  async steps({ promises: { shadow, maxCopies = 0 }, copy, copyWhile, giveUp }) {
    await copy(10);
    const copies = await copyWhile(shadow, { failure: 'hang' }, 1.3 * Math.max(100, maxCopies));
    return copies > 0 ? `${copies} copies got no answer` : giveUp('no copy reached the hanging shadow');
  },
});

const answersDiffer = scenario({
  name: 'answers-differ',
  about: 'The two versions agree, and then the shadow answers with errors. The report is read after each.',
  needs: [needsHook('divergences')],
  checkers: () =>
    ['false-divergence', 'missed-divergence'].map((anomaly) =>
      limit({
        promise: anomaly,
        atMost: 0,
        unit: 'calls',
        anomaly,
        measure: (history) => notesOf<Measurement>(history, anomaly),
      }),
    ),
  async steps({ promises: { shadow }, copy, copyWhile, hook, clientNodes, note, now, sleep, within, giveUp }) {
    const reported = async (): Promise<number> => {
      await sleep(seconds(0.5));
      const result = await hook({ action: 'divergences', input: null, node: clientNodes[0] as NodeId });
      return result.type === 'ok' ? Number(result.output) : giveUp(`\`divergences\` failed (${result.error})`);
    };
    // On a busy host, a few copies may time out, which may or may not count as a difference.
    const record = (anomaly: string, value: number, of: number, what: string): void =>
      note(anomaly, { from: 0, to: now(), value, noise: of / 2, seen: `${value} of ${of} ${what}` });
    const atFirst = await reported();
    const equal = (await copy(15)) || giveUp('no call was copied');
    const before = await reported();
    record('false-divergence', before - atFirst, equal, 'calls that both stubs served were reported as different');
    const errors = (await copyWhile(shadow, { status: 500 }, 15)) || giveUp('no copy reached the failing shadow');
    const missed = async (): Promise<number> => Math.max(0, before + errors - (await reported()));
    await within(patience, async () => (await missed()) === 0);
    record('missed-divergence', await missed(), errors, 'calls that failed only in the shadow were not reported');
    return `the shadow served ${equal} copies and failed ${errors}`;
  },
});

export const scenarios = [productionFalters, shadowFails, shadowHangs, answersDiffer];
