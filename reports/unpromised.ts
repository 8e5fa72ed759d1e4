/** Says what a service did where nothing was promised, with the lines that would pin it. */

import type { Unpromised, Verdict } from '../harness/core/model/verdict.ts';
import { groupsOf } from '../harness/core/util/groups.ts';
import type { Finding } from '../targets/catalogue/results.ts';
import { visible } from './text.ts';

export interface Proposal {
  readonly title: string;
  /** For the config, each with a comment that says what was seen. */
  readonly lines: readonly string[];
}

interface ScenarioRun {
  readonly scenario: string;
  readonly verdicts: readonly Verdict[];
}

type Observed = Unpromised & Pick<ScenarioRun, 'scenario'>;

/** Up to four for each contract of each service, over the shown runs of all its scenarios. */
export function unpromisedOf(findings: readonly Finding[]): Proposal[] {
  const contracts = groupsOf(findings, ({ target, pattern }) => `${target} ${pattern.contract?.mechanism}`);
  return contracts.flatMap((own) => {
    const [{ target, pattern, world }] = own;
    const tests = own.flatMap((finding) => finding.tests);
    const promises = proposedIn(
      tests.map(({ test, shown }) => ({ scenario: test.name, verdicts: shown?.verdicts ?? [] })),
    );
    const broken = promises.filter(({ isKept }) => !isKept);
    const owner = `${target} (${pattern.contract?.mechanism})`;
    const hasLimit = promises.some(({ isKept, atMost }) => isKept && atMost !== undefined);
    const slower = world === 'sim' && hasLimit ? ' Times are simulated, and containers may need longer.' : '';
    return [
      ...proposal(
        `${owner} would fail with these promises, which most libraries make. Each may be a bug. To have it checked, add the line:`,
        broken.filter(({ isUsual }) => isUsual),
      ),
      ...proposal(
        `${owner} would fail with these promises. If its docs make one, add the line:`,
        broken.filter(({ isUsual }) => !isUsual),
      ),
      ...proposal(
        `${owner} kept these promises in this run, without making them.${slower} To have them checked, add the lines:`,
        promises.filter(({ isKept }) => isKept),
      ),
      ...untried(owner, own, promises),
    ];
  });
}

/** One value for each promise that the runs of a contract broke, or that all of them kept. */
export function proposedIn(runs: readonly ScenarioRun[]): Observed[] {
  const observed = runs.flatMap(({ scenario, verdicts }) =>
    verdicts.flatMap(({ unpromised = [] }) => unpromised).map((one) => ({ ...one, scenario })),
  );
  const verdicts = runs.flatMap((run) => run.verdicts);
  return groupsOf(observed, ({ promise }) => promise)
    .map(valueToShow)
    .filter((one) => !one.isKept || verdicts.every((verdict) => wouldPass(verdict, one)));
}

/** A scenario that failed or gave up may have ended before the situation of the promise. */
function wouldPass({ valid, checker, details, doubtfulPromises }: Verdict, { promise, atMost }: Unpromised): boolean {
  if (valid !== 'valid' || doubtfulPromises?.includes(promise)) return false;
  if (checker !== promise || atMost === undefined || details === undefined) return true;
  // Another scenario may have measured more, without reaching the service's limit.
  const { measured } = details as { readonly measured: number };
  return measured <= atMost;
}

/** Only their own scenarios put some promises to the test, so no run shows a value to propose. */
function untried(owner: string, findings: readonly Finding[], proposed: readonly Unpromised[]): Proposal[] {
  const needs = findings
    .flatMap(({ pattern }) => pattern.contract?.skipped ?? [])
    .flatMap(({ name, promise }) => {
      return promise === undefined || proposed.some((one) => one.promise === promise) ? [] : { promise, name };
    });
  const lines = groupsOf(needs, ({ promise }) => promise).map(
    (same) => `// ${same[0].promise}: runs ${same.map(({ name }) => name).join(', ')}`,
  );
  const title = `${owner} was not fully tested for these promises. If its docs make one, add it:`;
  return lines.length === 0 ? [] : [{ title, lines }];
}

/** A breach of the usual value, which a weaker value would hide. Or else the value that held in every run, or else any breach. */
function valueToShow(observed: readonly [Observed, ...Observed[]]): Observed {
  const breaches = observed.filter(({ isKept }) => !isKept);
  const usual = breaches.find(({ isUsual }) => isUsual);
  if (usual !== undefined) return usual;
  const broken = new Set(breaches.map(sourceOf));
  const [highest] = observed.filter((one) => !broken.has(sourceOf(one))).sort((a, b) => b.rank - a.rank);
  return highest ?? breaches[0] ?? observed[0];
}

function proposal(title: string, promises: readonly Observed[]): Proposal[] {
  if (promises.length === 0) return [];
  return [{ title, lines: promises.flatMap(linesOf).map((line) => visible(line)) }];
}

/** A likely bug begins with its evidence, so that it does not look like a promise that was kept. */
function linesOf(promise: Observed): string[] {
  const line = `${sourceOf(promise)},`;
  const comment = `// ${evidenceOf(promise)}`;
  return promise.isUsual && !promise.isKept ? [comment, line] : [`${line} ${comment}`];
}

const sourceOf = ({ promise, value }: Unpromised): string =>
  `${promise}: ${JSON.stringify(value).replaceAll('"', "'").replaceAll(',', ', ')}`;

/** A rule ends its sentence with the promise, which was not made: " (`fair`: promised)." */
const promiseAtEnd = /( \(`\w+`: [^()]*\))?\.?$/;
/** A rule's noun is always plural: "1 failed trials, 0 wrong". */
const singleCase = /^1 (.*), 0 wrong$/;

const factOf = ({ seen }: Unpromised): string =>
  seen.replace(promiseAtEnd, '').replace(singleCase, '$1: 1 seen, 0 wrong');

const evidenceOf = (one: Observed): string => (one.isKept ? factOf(one) : `${factOf(one)} (in ${one.scenario})`);
