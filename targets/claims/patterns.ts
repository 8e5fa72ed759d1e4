/** Experiments built on failure patterns: their flaws, controls, signals, resolutions and claims. */

import { formatDuration } from '../../harness/core/measure/format.ts';
import type { Nanos, VariantSettings } from '../../harness/core/model/types.ts';
import type { Anomaly, Validity } from '../../harness/core/model/verdict.ts';
import { expects } from '../../harness/core/test/test.ts';
import { assert } from '../../harness/core/util/errors.ts';
import type { ShownRuns } from '../catalogue/flaws.ts';
import { planResolution, resolvedBy } from '../catalogue/pairs/resolutions.ts';
import { isPaired, type Test } from '../catalogue/tests.ts';
import { type Evidence, mapSeries, type Session, seeds, shared, verdictOf } from './evidence.ts';
import type { ClaimVerdict } from './model.ts';
import { changed, type FlawName, fixed, flawed, type PatternSetup, type Run, run, type Setup } from './setups.ts';

const maxSeeds = 20;
const outcomeText = { valid: 'passes', invalid: 'fails', unknown: 'is inconclusive' } as const;

const anomalyOf = ({ verdicts }: Run, test: Test): Anomaly | undefined =>
  verdicts.flatMap(({ anomalies }) => anomalies).find(({ name }) => expects(test, name));
const titleOf = ({ pattern, test }: PatternSetup): string =>
  `${pattern.id}, ${isPaired(test) ? 'flaw' : 'control'} ${test.name} (${test.about})`;
const withPeriod = (text: string): string => text.replace(/\.?$/, '.');

type Outcome = readonly [holds: boolean | undefined, because: string];

/** The verdict quotes the first seed. */
const summarize = (experiment: string, title: string, outcomes: readonly Outcome[]): ClaimVerdict =>
  verdictOf(
    experiment,
    outcomes.map(([holds]) => holds),
    `${title}: ${withPeriod(outcomes[0]?.[1] ?? `the failure did not occur in ${maxSeeds} runs`)}`,
  );

/** Returns the first runs in which the flaw causes its expected anomaly, as many as there are `seeds`. */
async function failingRuns(setup: PatternSetup): Promise<readonly Run[]> {
  const runs: Run[] = [];
  for (let seed = 1; seed <= maxSeeds && runs.length < seeds.length; seed++) {
    const result = await run(setup, seed);
    if (anomalyOf(result, setup.test) !== undefined) runs.push(result);
  }
  return runs;
}

function onFailingRuns(
  name: FlawName,
  aspect: string,
  examine: (failing: Run, setup: PatternSetup) => Promise<Outcome>,
): Evidence {
  const setup = flawed(name);
  const experiment = `${name}: ${aspect}`;
  const examineAll = async () => mapSeries(await failingRuns(setup), (failing) => examine(failing, setup));
  return shared(async () => summarize(experiment, titleOf(setup), await examineAll()), experiment);
}

/** The failure occurs with this flaw, and not without it. */
export const shows = (name: FlawName): Evidence =>
  onFailingRuns(name, 'failure', async (failing, { test }) => {
    const { valid } = await run(fixed(name), failing.seed);
    const anomaly = withPeriod(anomalyOf(failing, test)?.because ?? '');
    return [valid === 'valid' || undefined, `${anomaly} Without the flaw, the same run ${outcomeText[valid]}`];
  });

/** The pattern's signal fires with this flaw, and not without it. */
export const detects = (name: FlawName): Evidence =>
  onFailingRuns(name, 'alert', async ({ signal, seed }) => {
    if (signal === undefined) return [false, 'the alert did not fire'];
    const isSilent = (await run(fixed(name), seed)).signal === undefined;
    return [isSilent, `the alert fired (${signal.because}); without the flaw it ${isSilent ? 'did not' : 'fired too'}`];
  });

/** The pattern's resolution, applied when the signal fires, ends the failure sooner than waiting does. */
export const resolves = (name: FlawName): Evidence =>
  onFailingRuns(name, 'resolution', async (failing, setup) => {
    const plan = planResolution(setup.pattern, failing);
    if (plan === undefined) return [undefined, 'the alert did not fire in time to apply the resolution'];
    const resolved = await run({ ...setup, schedule: plan.schedule }, plan.seed);
    const { took, without } = resolvedBy(setup.pattern, failing, resolved) ?? {};
    const recovery = (time: Nanos | undefined): string =>
      time === undefined ? 'did not recover' : `recovered in ${formatDuration(time)}`;
    const isSooner = took !== undefined && (without === undefined || took < without);
    return [
      isSooner || undefined,
      `with the resolution (${setup.pattern.resolution?.about}), the system ${recovery(took)}; without it, the system ${recovery(without)}`,
    ];
  });

/** These settings prevent the failure, although the flaw remains. */
export const cures = (name: FlawName, remedy: string, settings: VariantSettings): Evidence =>
  onFailingRuns(name, remedy, async ({ seed }, setup) => {
    const result = await run(changed(setup, { settings }), seed);
    const anomaly = anomalyOf(result, setup.test);
    if (anomaly !== undefined) return [false, `the run still fails ${remedy}. ${anomaly.because}`];
    return [result.valid === 'valid' || undefined, `the run fails, and ${remedy} it ${outcomeText[result.valid]}`];
  });

/** The checker gives this result on every seed. Any other result may be a bug of ours, so it refutes nothing. */
export function checked(expected: Validity, checker: string, title: string, setup: Setup): Evidence {
  const experiment = `${title}: ${checker}`;
  const check = async (seed: number): Promise<Outcome> => {
    const { verdicts } = await run(setup, seed);
    const verdict = verdicts.find((candidate) => candidate.checker === checker && !candidate.abstained);
    return [verdict?.valid === expected || undefined, verdict?.anomalies[0]?.because ?? verdict?.summary ?? 'skipped'];
  };
  return shared(
    async () => summarize(experiment, `${title}. Checker ${checker}`, await mapSeries(seeds, check)),
    experiment,
  );
}

/** The fixed variant passes this checker. */
export function keeps(name: FlawName, checker: string): Evidence {
  const setup = fixed(name);
  const title = !isPaired(setup.test)
    ? titleOf(setup)
    : `The fixed variant of ${setup.pattern.id}, under the workload and faults of ${setup.test.name}`;
  return checked('valid', checker, title, setup);
}

function claimOf({ pattern }: PatternSetup, id: string) {
  const claim = pattern.claims?.find((candidate) => candidate.id === id);
  assert(claim !== undefined, `${pattern.id} has no claim ${id}`);
  return claim;
}

/** Uses a claim that the pattern itself measures. All claims of one flaw are measured on the same runs. */
export function claimed(name: FlawName, id: string): Evidence {
  const setup = fixed(name);
  const { measure } = claimOf(setup, id);
  const experiment = `${name}: claims`;
  const historyOf = async (seed: number) => (await run(setup, seed)).history;
  const pairs = shared<readonly ShownRuns[]>(
    async () =>
      !isPaired(setup.test)
        ? mapSeries(seeds, async (seed) => ({ fixed: await historyOf(seed) }))
        : mapSeries(await failingRuns(flawed(name)), async ({ seed, history }) => ({
            flawed: history,
            fixed: await historyOf(seed),
          })),
    experiment,
  );
  return async (session) => {
    const results = (await pairs(session)).map((pair) => measure(pair));
    const outcomes = results.map((result): Outcome => [result?.holds, result?.measured ?? 'not observed in this run']);
    return summarize(experiment, setup.pattern.id, outcomes);
  };
}

/** A claim about real time, which only a stored run on containers can measure. */
export function onContainers(name: FlawName, id: string): Evidence {
  const setup = fixed(name);
  const { pattern, test } = setup;
  claimOf(setup, id);
  const command = `npx pitchpole run ${pattern.id} -w docker`;
  return async ({ containerRuns }) => {
    const result = storedClaim(containerRuns, pattern.id, id, test.name);
    if (result === undefined) {
      const because = 'This is about real time, and no run on containers that measures it was given (--with).';
      return { status: 'not-tried', because, command };
    }
    const isConfirmed = result.status === 'confirmed';
    const caveat = isConfirmed ? '' : ' That is slower than claimed, which may be due to this machine.';
    return {
      status: isConfirmed ? 'confirmed' : 'undecided',
      because: `Our implementation on containers: ${result.measured}.${caveat}`,
      command,
      experiment: `${name}: containers`,
      basis: 'containers',
    };
  };
}

/** A claim about a real system, which a stored run of this pattern decides for the version that ran. */
export const onSystem =
  (pattern: string, id: string): Evidence =>
  async ({ containerRuns }) => {
    const command = `npx pitchpole run ${pattern} -w docker`;
    const result = storedClaim(containerRuns, pattern, id);
    if (result === undefined) {
      const because = 'This requires the real system, and no run that decides it was given (--with).';
      return { status: 'not-tried', because, command };
    }
    const status = result.status === 'confirmed' ? 'confirmed' : 'refuted';
    return {
      status,
      because: `${result.measured}.`,
      command,
      experiment: `${pattern}: containers`,
      basis: 'containers',
    };
  };

/** @param test Default: any. */
const storedClaim = (runs: Session['containerRuns'], pattern: string, id: string, test?: string) =>
  runs
    .flatMap((finding) => (finding.pattern.id === pattern ? finding.tests : []))
    .flatMap((found) => (test === undefined || found.test.name === test ? (found.claims ?? []) : []))
    .findLast((claim) => claim.id === id && claim.status !== 'unknown');
