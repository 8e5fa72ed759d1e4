/**
 * `--image` replaces the images of a system's services. `--against` runs the same patterns, seeds and faults on other images, and
 * prints the differences. The comparison does not affect the exit code.
 */

import { mapValues } from 'es-toolkit';
import { describeServiceLevel, serviceLevelsOf } from '../../checkers/availability/slo.ts';
import type { SystemContainer } from '../../harness/core/model/stack/container.ts';
import type { System } from '../../harness/core/model/target.ts';
import { isSystem } from '../../harness/core/model/target-kinds.ts';
import type { NodeId, VariantSettings } from '../../harness/core/model/types.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import {
  assignImages,
  containersOf,
  type ImageChoice,
  imageText,
  impliedBy,
  parseImages,
  repositoryOf,
  type Stack,
  servicesOf,
} from '../../harness/core/util/image-choice.ts';
import { shellWord } from '../../harness/core/util/shell.ts';
import { displayStatus } from '../../reports/model.ts';
import { statusLabel } from '../../reports/status.ts';
import type { Target } from '../../targets/catalogue/flaws.ts';
import type { Finding, SuiteResult } from '../../targets/catalogue/results.ts';
import { testsOf } from '../../targets/catalogue/tests.ts';
import type { SelectedPattern } from '../lookup.ts';
import { noSuch } from '../options/values.ts';

const choicesOf = (images: string | undefined): readonly ImageChoice[] => parseImages(images) ?? [];

/**
 * Gives the targets the images of `--image`. A service needs to exist in only one of them.
 *
 * @param nodes the value of `--nodes`
 * @throws HarnessError if a target does not run from an image, or if a service is unknown or unclear
 */
export function onImage(
  chosen: readonly SelectedPattern[],
  images: string | undefined,
  { flag = '--image', nodes }: { readonly flag?: string; readonly nodes?: number | undefined } = {},
): readonly SelectedPattern[] {
  const choices = choicesOf(images);
  if (choices.length === 0) return chosen;
  const assign = (stack: Stack) => assignImages(choices, stack, (choice) => `${flag} ${imageText(choice)}`);
  const ids = chosen.flatMap(({ target, pattern }) =>
    testsOf(pattern).flatMap(({ scenario }) => {
      const system = systemOf(target);
      const all = Object.keys(target.roles(nodes ?? scenario.nodes ?? target.defaultNodes));
      const stack = stackOf(system, all, target.reference);
      assign(stack);
      return [...all, ...Object.keys(stack.helpers ?? {})];
    }),
  );
  const unknown = choices.find(({ service }) => service !== undefined && containersOf(service, ids).length === 0);
  if (unknown?.service !== undefined) throw noSuch('service', unknown.service, servicesOf(ids));
  return chosen.map(({ target, pattern }) => ({ target: withImages(target, assign), pattern }));
}

/**
 * The images for the comparison: those of `--image`, with `--against` on top. If only `--image` names services, `--against` applies
 * to those.
 */
export function baselineImages(images: string | undefined, against: string): string {
  const candidate = choicesOf(images);
  const named = candidate.flatMap(({ service, image }) => (service === undefined ? [] : [[service, image] as const]));
  const older = choicesOf(against).flatMap((choice): readonly ImageChoice[] => {
    if (choice.service !== undefined) return [choice];
    const services = impliedBy(choice.image, { nodes: Object.fromEntries(named) }) ?? [];
    const isAlsoBare = services.length === 0 || named.length < candidate.length;
    return [...(isAlsoBare ? [choice] : []), ...services.map((service) => ({ service, image: choice.image }))];
  });
  const isReplaced = ({ service, image }: ImageChoice): boolean =>
    older.some(
      (other) =>
        other.service === service &&
        (service !== undefined || candidate.length === 1 || repositoryOf(other.image) === repositoryOf(image)),
    );
  return [...candidate.filter((choice) => !isReplaced(choice)), ...older].map(imageText).join(',');
}

/** The same for containers that belong to no target yet. */
export function containersOnImage(
  containers: Readonly<Record<NodeId, SystemContainer>>,
  images: string | undefined,
): Record<NodeId, SystemContainer> {
  const nodes = mapValues(containers, ({ image }) => image);
  const assigned = assignImages(choicesOf(images), { nodes }, (choice) => `--image ${imageText(choice)}`);
  return mapValues(containers, (container, id) => withImage(container, assigned.get(id)));
}

/** For the replay commands in reports. */
export const imageFlags = (images: string | undefined): readonly string[] =>
  choicesOf(images).flatMap((choice) => ['--image', shellWord(imageText(choice))]);

function systemOf(target: Target): System {
  if (isSystem(target)) return target.system;
  throw new HarnessError({
    code: 'bad-usage',
    message: `\`${target.name}\` does not run from a Docker image.`,
    hint:
      /^P\d+$/.test(target.label ?? '') && target.kind === 'mechanism'
        ? `If it has a contract, \`npx pitchpole new <name> --implements ${target.name} --image <image>\` sets it up for your image.`
        : 'Remove --image and --against, or choose a real system from `pitchpole list`.',
  });
}

function stackOf(system: System, ids: readonly NodeId[], variant: VariantSettings): Stack {
  // Nodes with their own image recipe, such as a proxy's backends, count as helpers.
  const auxiliary = system.image === undefined ? [] : (system.images ?? []).map((recipe) => recipe.name);
  const nodes = ids.map((id) => [id, system.container(id, ids, variant).image] as const);
  const helpers = Object.entries(system.helpers?.(ids, variant) ?? {});
  return {
    nodes: Object.fromEntries(nodes.filter(([, image]) => !auxiliary.includes(image))),
    helpers: Object.fromEntries([
      ...nodes.filter(([, image]) => auxiliary.includes(image)),
      ...helpers.map(([id, { image }]) => [id, image]),
    ]),
    jobs: helpers.filter(([, { once }]) => once === true).map(([id]) => id),
  };
}

function withImages(target: Target, assign: (stack: Stack) => ReadonlyMap<NodeId, string>): Target {
  const system = systemOf(target);
  const container: System['container'] = (id, ids, variant) => {
    const setting = system.container(id, ids, variant);
    return withImage(setting, assign(stackOf(system, ids, variant)).get(id));
  };
  const helpers: System['helpers'] = (ids, variant) => {
    const images = assign(stackOf(system, ids, variant));
    const settings = Object.entries(system.helpers?.(ids, variant) ?? {});
    return Object.fromEntries(settings.map(([id, own]) => [id, withImage(own, images.get(id))]));
  };
  return { ...target, system: { ...system, container, helpers } };
}

/** An image that the user has named is not built, even if the Compose file gives its own that name. */
function withImage(setting: SystemContainer, image: string | undefined): SystemContainer {
  if (image === undefined) return setting;
  if (setting.build === undefined) return { ...setting, image };
  const { compose: _, ...build } = setting.build;
  return { ...setting, image, build };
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
  const anomalies = new Set(finding.tests.flatMap(({ shown }) => shown?.anomalies ?? []));
  const status = statusLabel(displayStatus(finding));
  return anomalies.size === 0 ? status : `${status} (${[...anomalies].join(', ')})`;
}

/** The availability and latency of the run that the report shows. */
function serviceLine({ tests }: Finding, label: string): string {
  const history = tests.find(({ shown }) => shown?.history !== undefined)?.shown?.history;
  return history === undefined ? '' : `${label}: ${serviceLevelsOf(history).map(describeServiceLevel).join('; ')}`;
}
