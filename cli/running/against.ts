/**
 * `--against <image>`: the same patterns on another image of the service, on the same seeds and under the same faults, and what differs.
 *
 * It is a comparison and no verdict: the exit code is that of the release that is being tested.
 */
import { serviceOf, serviceText } from '../../checkers/availability/limits.ts';
import type { Finding, SuiteResult } from '../../harness/core/model/finding.ts';
import type { Target } from '../../harness/core/model/target.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { shellWord } from '../../harness/core/util/shell.ts';
import { displayStatus } from '../../reports/model.ts';
import { statusLabel } from '../../reports/status.ts';
import type { Chosen } from '../lookup.ts';

/** @throws HarnessError for targets that run from no image */
export const onImage = (chosen: readonly Chosen[], image: string | undefined): readonly Chosen[] =>
  image === undefined ? chosen : chosen.map(({ target, pattern }) => ({ target: madeFrom(target, image), pattern }));

/** For the commands that a report offers. */
export const imageFlags = (image: string | undefined): readonly string[] =>
  image === undefined ? [] : ['--image', shellWord(image)];

function madeFrom(target: Target, image: string): Target {
  const { system, name } = target;
  if (system !== undefined) {
    // What runs beside the system from a recipe of its own, such as the back-ends of a proxy, stays as it is.
    const beside = system.image === undefined ? [] : (system.images ?? []).map((recipe) => recipe.name);
    const container: typeof system.container = (...given) => {
      const setting = system.container(...given);
      return beside.includes(setting.image) ? setting : { ...setting, image };
    };
    return { ...target, system: { ...system, container } };
  }
  throw new HarnessError({
    code: 'bad-usage',
    message: `\`${name}\` runs from no image, and so from no other one.`,
    hint: 'Leave --image and --against out, or name a system: see `pitchpole list`.',
  });
}

/** A paragraph for each pattern; what is alike is said once. */
export function comparison(here: SuiteResult, there: SuiteResult, image: string): string {
  const paragraphs = here.findings
    .filter(({ skipped }) => skipped === undefined)
    .map((finding) => {
      const other = there.findings.find(({ pattern }) => pattern.id === finding.pattern.id);
      return other === undefined ? '' : differenceOf(finding, other, image);
    });
  return `\nagainst ${image}, on the same seeds and faults:\n${paragraphs.join('')}`;
}

function differenceOf(here: Finding, there: Finding, image: string): string {
  const [now, before] = [outcomeOf(here), outcomeOf(there)];
  const head = now === before ? `both ${now}` : `${now} now, ${before} with ${image}`;
  const lines = [servedIn(here, 'now'), servedIn(there, image)].filter((line) => line !== '');
  return [`  ${here.pattern.id}: ${head}`, ...lines.map((line) => `     ${line}`), ''].join('\n');
}

function outcomeOf(finding: Finding): string {
  const anomalies = new Set(finding.flaws.flatMap(({ fixed }) => fixed?.anomalies ?? []));
  const word = statusLabel(displayStatus(finding));
  return anomalies.size === 0 ? word : `${word} (${[...anomalies].join(', ')})`;
}

/** Of the run that the report shows. */
function servedIn({ flaws }: Finding, who: string): string {
  const history = flaws.find(({ fixed }) => fixed?.history !== undefined)?.fixed?.history;
  return history === undefined ? '' : `${who}: ${serviceOf(history).map(serviceText).join('; ')}`;
}
