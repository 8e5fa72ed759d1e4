/**
 * `--against <image>`: runs the same patterns, seeds and faults on another image of the service, and prints the differences.
 * The comparison does not affect the exit code.
 */
import { describeServiceLevel, serviceLevelsOf } from '../../checkers/availability/slo.ts';
import type { Finding, SuiteResult } from '../../harness/core/model/finding.ts';
import type { Target } from '../../harness/core/model/target.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { shellWord } from '../../harness/core/util/shell.ts';
import { displayStatus } from '../../reports/model.ts';
import { statusLabel } from '../../reports/status.ts';
import type { SelectedPattern } from '../lookup.ts';

/** @throws HarnessError if a target does not run from an image */
export const onImage = (chosen: readonly SelectedPattern[], image: string | undefined): readonly SelectedPattern[] =>
  image === undefined ? chosen : chosen.map(({ target, pattern }) => ({ target: withImage(target, image), pattern }));

/** For the replay commands in reports. */
export const imageFlags = (image: string | undefined): readonly string[] =>
  image === undefined ? [] : ['--image', shellWord(image)];

function withImage(target: Target, image: string): Target {
  const { system, name } = target;
  if (system !== undefined) {
    // Containers with their own image recipe, such as a proxy's backends, keep their image.
    const auxiliary = system.image === undefined ? [] : (system.images ?? []).map((recipe) => recipe.name);
    const container: typeof system.container = (...given) => {
      const setting = system.container(...given);
      return auxiliary.includes(setting.image) ? setting : { ...setting, image };
    };
    return { ...target, system: { ...system, container } };
  }
  throw new HarnessError({
    code: 'bad-usage',
    message: `\`${name}\` does not run from a Docker image.`,
    hint: 'Remove --image and --against, or choose a real system from `pitchpole list`.',
  });
}

/** One paragraph per pattern. */
export function comparison(current: SuiteResult, baseline: SuiteResult, image: string): string {
  const paragraphs = current.findings
    .filter(({ skipped }) => skipped === undefined)
    .map((finding) => {
      const other = baseline.findings.find(({ pattern }) => pattern.id === finding.pattern.id);
      return other === undefined ? '' : differenceOf(finding, other, image);
    });
  return `\nagainst ${image}, on the same seeds and faults:\n${paragraphs.join('')}`;
}

function differenceOf(current: Finding, baseline: Finding, image: string): string {
  const [now, before] = [outcomeOf(current), outcomeOf(baseline)];
  const head = now === before ? `both ${now}` : `${now} now, ${before} with ${image}`;
  const lines = [serviceLine(current, 'now'), serviceLine(baseline, image)].filter((line) => line !== '');
  return [`  ${current.pattern.id}: ${head}`, ...lines.map((line) => `     ${line}`), ''].join('\n');
}

function outcomeOf(finding: Finding): string {
  const anomalies = new Set(finding.flaws.flatMap(({ fixed }) => fixed?.anomalies ?? []));
  const status = statusLabel(displayStatus(finding));
  return anomalies.size === 0 ? status : `${status} (${[...anomalies].join(', ')})`;
}

/** The availability and latency of the run that the report shows. */
function serviceLine({ flaws }: Finding, label: string): string {
  const history = flaws.find(({ fixed }) => fixed?.history !== undefined)?.fixed?.history;
  return history === undefined ? '' : `${label}: ${serviceLevelsOf(history).map(describeServiceLevel).join('; ')}`;
}
