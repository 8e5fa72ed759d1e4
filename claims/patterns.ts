/** Evidence from failure patterns: their flaws, controls, signals, resolutions and claims. */

import type { Flaw } from '../harness/core/model/pattern.ts';
import type { History, Nanos, VariantSettings } from '../harness/core/model/types.ts';
import type { Anomaly, Validity } from '../harness/core/model/verdict.ts';
import { defined } from '../harness/core/util/defined.ts';
import { assert } from '../harness/core/util/errors.ts';
import { appliedAt, documented } from '../harness/suite/results/resolutions.ts';
import { type Evidence, inTurn, seeds, verdictOf } from './evidence.ts';
import { changed, type FlawName, fixed, flawed, type PatternSetup, type Run, run, type Setup } from './setups.ts';

const mostSeeds = 20;

const anomalyOf = ({ verdicts }: Run, { expect }: Flaw): Anomaly | undefined =>
  verdicts.flatMap(({ anomalies }) => anomalies).find(({ name }) => expect.includes(name));
const nameOf = ({ pattern, flaw }: PatternSetup): string =>
  `${pattern.id}, ${flaw.expect.length === 0 ? 'control' : 'with the flaw'} ${flaw.name} (${flaw.about})`;
const ended = (text: string): string => text.replace(/\.?$/, '.');

type Judged = readonly [holds: boolean | undefined, because: string];

/** Judges each of the first seeds on which the flaw is convicted, and tells of the first. */
function whereConvicted(name: FlawName, judge: (convicted: Run, setup: PatternSetup) => Promise<Judged>): Evidence {
  const setup = flawed(name);
  return async () => {
    const judged: Judged[] = [];
    for (let seed = 1; seed <= mostSeeds && judged.length < seeds.length; seed++) {
      const result = await run(setup, seed);
      if (anomalyOf(result, setup.flaw) !== undefined) judged.push(await judge(result, setup));
    }
    return verdictOf(
      judged.map(([holds]) => holds),
      `${nameOf(setup)}: ${ended(judged[0]?.[1] ?? `not convicted in ${mostSeeds} runs`)}`,
    );
  };
}

/** The failure comes with this flaw, and stays away without it. */
export const shows = (name: FlawName): Evidence =>
  whereConvicted(name, async (convicted, { flaw }) => {
    const { valid } = await run(fixed(name), convicted.seed);
    return [
      valid === 'valid' || undefined,
      `${anomalyOf(convicted, flaw)?.because} Without the flaw the same run is ${valid}`,
    ];
  });

/** Its signal fires with the flaw, and only with it. */
export const detects = (name: FlawName): Evidence =>
  whereConvicted(name, async ({ signal, seed }) => {
    if (signal === undefined) return [false, 'the alert stayed silent'];
    const isSilent = (await run(fixed(name), seed)).signal === undefined;
    return [
      isSilent,
      `the alert fired (${signal.because}); without the flaw it ${isSilent ? 'stayed silent' : 'fired too'}`,
    ];
  });

/** The pattern's resolution, applied when the signal fires, ends the trouble sooner than waiting does. */
export const resolves = (name: FlawName): Evidence =>
  whereConvicted(name, async (convicted, setup) => {
    const plan = appliedAt(setup.pattern, convicted);
    if (plan === undefined) return [undefined, 'no alert called for the resolution in time'];
    const resolved = await run({ ...setup, schedule: plan.bred }, plan.seed);
    const { took, without } =
      documented(setup.pattern, { flawed: convicted, fixed: undefined, resolved }).resolved ?? {};
    const after = (time: Nanos | undefined): string =>
      time === undefined ? 'not well again in this run' : `well again after ${(time / 1e9).toFixed(1)} s`;
    const isSooner = took !== undefined && (without === undefined || took < without);
    return [
      isSooner || undefined,
      `at the alert ${setup.pattern.resolution?.about}: ${after(took)}; without that ${after(without)}`,
    ];
  });

/** The flaw stays, and these settings are to keep its failure away all the same. */
export const cures = (name: FlawName, remedy: string, settings: VariantSettings): Evidence =>
  whereConvicted(name, async ({ seed }, setup) => {
    const result = await run(changed(setup, { settings }), seed);
    const anomaly = anomalyOf(result, setup.flaw);
    if (anomaly !== undefined) return [false, `${remedy} it is still convicted. ${anomaly.because}`];
    return [result.valid === 'valid' || undefined, `convicted, and ${remedy} the same run is ${result.valid}`];
  });

/** The checker's verdict is this on every seed. Anything else may be a fault of our reference, and refutes nothing. */
export const judgedAs =
  (wanted: Validity, checker: string, about: string, setup: Setup): Evidence =>
  async () => {
    const verdicts = await inTurn(seeds, async (seed) =>
      (await run(setup, seed)).verdicts.find((one) => one.checker === checker && !one.abstained),
    );
    const [first] = verdicts;
    return verdictOf(
      verdicts.map((verdict) => verdict?.valid === wanted || undefined),
      `${about}. The checker ${checker}: ${ended(first?.anomalies[0]?.because ?? first?.summary ?? 'it had no say')}`,
    );
  };

/** The reference keeps the promise of this checker. */
export function keeps(name: FlawName, checker: string): Evidence {
  const setup = fixed(name);
  const about =
    setup.flaw.expect.length === 0
      ? nameOf(setup)
      : `The reference under the load and the faults of ${setup.pattern.id}, ${setup.flaw.name}`;
  return judgedAs('valid', checker, about, setup);
}

/** What a claim of the pattern itself measures. */
export function claimed(name: FlawName, id: string): Evidence {
  const setup = fixed(name);
  const claim = setup.pattern.claims?.find((one) => one.id === id);
  assert(claim !== undefined, `${setup.pattern.id} has no claim ${id}`);
  const judge = async (seed: number, convicted?: History): Promise<Judged> => {
    const found = claim.measure({ fixed: (await run(setup, seed)).history, ...defined({ flawed: convicted }) });
    return [found?.holds, found?.measured ?? 'the run does not show it'];
  };
  return async (stored) => {
    if (setup.flaw.expect.length > 0) {
      const verdict = await whereConvicted(name, ({ seed, history }) => judge(seed, history))(stored);
      // Most claims are measured on the reference, of which the flaw's description is not true.
      return { ...verdict, because: verdict.because.replace(nameOf(setup), setup.pattern.id) };
    }
    const judged = await inTurn(seeds, (seed) => judge(seed));
    return verdictOf(
      judged.map(([holds]) => holds),
      `${setup.pattern.id}: ${ended(judged[0]?.[1] ?? '')}`,
    );
  };
}

/** A claim about real time, which only a stored run on containers can tell. */
export function onContainers(name: FlawName, id: string): Evidence {
  const { pattern, flaw } = fixed(name);
  assert(
    pattern.claims?.some((one) => one.id === id),
    `${pattern.id} has no claim ${id}`,
  );
  const command = `npx pitchpole run ${pattern.id} -w docker`;
  return async (stored) => {
    const flaws = stored.flatMap((finding) => (finding.pattern.id === pattern.id ? finding.flaws : []));
    const found = flaws
      .flatMap((one) => (one.flaw.name === flaw.name ? (one.claims ?? []) : []))
      .findLast((one) => one.id === id && one.status !== 'unknown');
    if (found === undefined)
      return {
        status: 'not-tried',
        because: 'It is about real time, and no run on containers that measures it was given (--with).',
        command,
      };
    if (found.status === 'confirmed')
      return { status: 'confirmed', because: `On containers ${found.measured}.`, command };
    return {
      status: 'undecided',
      because: `On containers ${found.measured}. That is more than “${found.quote}”, and may be the machine's doing.`,
      command,
    };
  };
}
