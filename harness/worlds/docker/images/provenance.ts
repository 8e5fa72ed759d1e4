/** Finds the images and variables of a run before it starts, for the header of its history. */

import { otherContainersOf } from '#harness/core/client-program/model';
import { upgradePlan } from '#harness/core/faults/upgrade-plan';
import { changedContainer } from '#harness/core/model/stack/changed-container';
import type { ContainerChanges, SystemContainer } from '#harness/core/model/stack/container';
import { isSystem } from '#harness/core/model/target-kinds';
import type { HistoryHeader, NodeId, UsedImage } from '#harness/core/model/types';
import type { WorldOptions } from '#harness/core/model/world';
import { defined } from '#harness/core/util/defined';
import { HarnessError } from '#harness/core/util/errors';
import { completeMounts } from '../storage/mounts.ts';
import { buildImages } from './compose-build.ts';
import { type ImageOptions, inspectImage } from './pull.ts';
import { resolveImage } from './resolve.ts';

export type PlannedRun = Pick<WorldOptions, 'target' | 'variant' | 'roles'> & Pick<HistoryHeader, 'schedule'>;

/** The nodes and helpers of a real system. Empty for a mechanism. */
export function settingsOf({
  target: { system },
  variant,
  roles,
}: PlannedRun): Readonly<Record<NodeId, SystemContainer>> {
  if (system === undefined) return {};
  const ids = Object.keys(roles);
  const nodes = ids.map((id) => [id, system.container(id, ids, variant)]);
  return { ...otherContainersOf(system, ids, variant), ...Object.fromEntries(nodes) };
}

/** The containers that a search may give the nodes. @throws HarnessError if one has a mount that is missing or unsafe */
function laterSettings(
  changes: ContainerChanges | undefined,
  settings: Readonly<Record<NodeId, SystemContainer>>,
  nodes: readonly NodeId[],
): SystemContainer[] {
  if (changes === undefined) return [];
  return nodes.flatMap((id) =>
    changes.names.map((name) =>
      completeMounts(id, changedContainer(settings[id] as SystemContainer, changes, [name], [id, nodes]), []),
    ),
  );
}

/**
 * Builds or pulls every image of the run, including those of upgrades, so that a mistake in one stops the run before it starts.
 *
 * @throws HarnessError if an image is missing or an upgrade names an unknown service
 */
export async function usedImages(run: PlannedRun, options: ImageOptions): Promise<UsedImage[]> {
  const { target, roles, schedule } = run;
  if (!isSystem(target)) return [];
  const settings = Object.entries(settingsOf(run));
  const nodes = Object.fromEntries(settings.filter(([id]) => id in roles).map(([id, { image }]) => [id, image]));
  const upgrades = schedule
    .filter(({ nemesis }) => nemesis === 'upgrade')
    .flatMap((fault) => [...(upgradePlan(fault.options, nodes, roles)?.values() ?? [])]);
  const later = laterSettings(target.system.changes, Object.fromEntries(settings), Object.keys(roles));
  await buildImages([...settings.map(([, setting]) => setting), ...later], options);
  const images: UsedImage[] = [];
  for (const name of new Set([
    ...settings.map(([, { image }]) => image),
    ...upgrades,
    ...later.map(({ image }) => image),
  ])) {
    const users = settings.filter(([, { image }]) => image === name);
    const { reference, origin } = await resolveImage(target.system, name, options, users[0]?.[1]).catch(
      (error: unknown) => {
        // `missing` ends the suite, but the other tests do not need the image of an upgrade.
        if (users.length > 0 || !(error instanceof HarnessError)) throw error;
        throw new HarnessError({ code: 'bad-usage', message: error.message, hint: error.hint });
      },
    );
    const { Id: id } = await inspectImage(options.engine, reference, users[0]?.[1].platform);
    images.push({ name, id, containers: users.map(([container]) => container).sort(), ...defined({ origin }) });
  }
  return images;
}
