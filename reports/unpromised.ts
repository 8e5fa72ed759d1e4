/** Says what a service did where nothing was promised, with the lines that would pin it. */
import type { Finding } from '../harness/core/model/finding.ts';
import type { Unpromised } from '../harness/core/model/verdict.ts';
import { groupsOf } from '../harness/core/util/groups.ts';
import { visible } from './text.ts';

export interface Proposal {
  readonly title: string;
  /** For the config, each with a comment that says what was seen. */
  readonly lines: readonly string[];
}

/** Up to three for each contract of each service, over the shown runs of all its scenarios. */
export function unpromisedOf(findings: readonly Finding[]): Proposal[] {
  const contracts = groupsOf(findings, ({ target, pattern }) => `${target} ${pattern.contract?.mechanism}`);
  return contracts.flatMap((own) => {
    const [{ target, pattern }] = own;
    const verdicts = own.flatMap(({ tests }) => tests).flatMap(({ shown }) => shown?.verdicts ?? []);
    const observed = verdicts.flatMap(({ unpromised = [] }) => unpromised);
    const promises = groupsOf(observed, ({ promise }) => promise).map(highestKept);
    const owner = `${target} (${pattern.contract?.mechanism})`;
    return [
      ...proposal(
        `${owner} would fail with these promises. If its docs make one, add the line:`,
        promises.filter(({ isKept }) => !isKept),
      ),
      ...proposal(
        `${owner} kept these promises in this run, without making them. To have them checked, add the lines:`,
        promises.filter(({ isKept }) => isKept),
      ),
      ...untried(owner, own, promises),
    ];
  });
}

/** Stored results have only the reason for a skip: "needs the promise `fair`". */
const needsOnePromise = /^needs the promise `(\w+)`$/;

/** Only their own scenarios put some promises to the test, so no run shows a value to propose. */
function untried(owner: string, findings: readonly Finding[], proposed: readonly Unpromised[]): Proposal[] {
  const needs = findings
    .flatMap(({ pattern }) => pattern.contract?.skipped ?? [])
    .flatMap(({ name, because }) => {
      const [, promise] = needsOnePromise.exec(because) ?? [];
      return promise === undefined || proposed.some((one) => one.promise === promise) ? [] : { promise, name };
    });
  const lines = groupsOf(needs, ({ promise }) => promise).map(
    (same) => `// ${same[0].promise}: runs ${same.map(({ name }) => name).join(', ')}`,
  );
  const title = `${owner} was not tested for these promises. If its docs make one, add it:`;
  return lines.length === 0 ? [] : [{ title, lines }];
}

/** The value that held in every run, or else a breach. */
function highestKept(observed: readonly [Unpromised, ...Unpromised[]]): Unpromised {
  const breaches = observed.filter(({ isKept }) => !isKept);
  const broken = new Set(breaches.map(sourceOf));
  const [highest] = observed.filter((one) => !broken.has(sourceOf(one))).sort((a, b) => b.rank - a.rank);
  return highest ?? breaches[0] ?? observed[0];
}

function proposal(title: string, promises: readonly Unpromised[]): Proposal[] {
  if (promises.length === 0) return [];
  return [{ title, lines: promises.map((one) => visible(`${sourceOf(one)}, // ${factOf(one)}`)) }];
}

const sourceOf = ({ promise, value }: Unpromised): string =>
  `${promise}: ${JSON.stringify(value).replaceAll('"', "'").replaceAll(',', ', ')}`;

/** A rule ends its sentence with the promise, which was not made: " (`fair`: promised)." */
const promiseAtEnd = /( \(`\w+`: [^()]*\))?\.?$/;
/** A rule's noun is always plural: "1 failed trials, 0 wrong". */
const singleCase = /^1 (.*), 0 wrong$/;

const factOf = ({ seen }: Unpromised): string =>
  seen.replace(promiseAtEnd, '').replace(singleCase, '$1: 1 seen, 0 wrong');
