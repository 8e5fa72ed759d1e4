/** Everything that happens before a run creates anything: validating its containers, fetching their images, and cleaning up. */
import type { SystemContainer } from '#harness/core/model/stack/container';
import type { NodeId } from '#harness/core/model/types';
import type { WorldOptions } from '#harness/core/model/world';
import { errorMessage, HarnessError } from '#harness/core/util/errors';
import { type Helpers, helpersOf } from '../../common/helpers.ts';
import { type EngineResources, resourcesOf } from '../engine/resources.ts';
import { sweep } from '../engine/sweep.ts';
import { completeAllMounts } from '../storage/volumes-from.ts';
import { buildImages } from './compose-build.ts';
import { baseImage, targetImage } from './images.ts';
import { type ImageOptions, inspectImage } from './pull.ts';
import { resolveImage } from './resolve.ts';

export interface Preparation {
  /** The reference of the base image. */
  readonly base: string;
  /** That of the image that the fault agent runs on. */
  readonly agentImage: string;
  /** Resolves the `image` of a setting to a reference. */
  imageOf(name: string): string;
  /** Builds or pulls another image if necessary, for an upgrade, and returns its reference. */
  requireImage(name: string): Promise<string>;
  readonly resources: EngineResources;
  /** The nodes and helpers of a real system, with complete mounts. Empty for a mechanism. */
  readonly settings: ReadonlyMap<NodeId, SystemContainer>;
  readonly helpers: Helpers;
  /** The nodes, then the helpers. */
  readonly all: readonly NodeId[];
  /** Whether clients do not use this container directly, as with a database behind an API. */
  isBehind(id: NodeId): boolean;
}

/** How long a run spends on removing the leftovers of dead runs. */
const sweepLimitMs = 3000;
/** The addresses .11 to .254 of the run's network. */
const maxContainers = 244;

export async function prepare(
  {
    target,
    variant,
    roles,
    skipSweep,
    tracesStore,
  }: Pick<WorldOptions, 'target' | 'variant' | 'roles' | 'tracesStore'> & { readonly skipSweep?: boolean },
  images: ImageOptions,
): Promise<Preparation> {
  const { engine, progress } = images;
  const { system, clientRole } = target;
  const ids = Object.keys(roles);
  const helpers = helpersOf(target, ids, variant);
  const all = [...ids, ...Object.keys(helpers)];
  if (all.length > maxContainers) {
    const message = `\`${target.name}\` has ${all.length} containers, but a run can have at most ${maxContainers}.`;
    throw new HarnessError({ code: 'bad-usage', message, hint: 'Use fewer nodes or replicas.' });
  }
  const given = new Map(
    system === undefined ? [] : all.map((id) => [id, helpers[id] ?? system.container(id, ids, variant)]),
  );
  for (const notice of new Set([...given.values()].flatMap(({ notices = [] }) => notices))) progress?.(notice);
  await buildImages([...given.values()], images);
  const base = await baseImage(images);
  const references = new Map<string, string>();
  const imageVolumes = new Map<NodeId, readonly string[]>();
  for (const [id, setting] of given) {
    const reference =
      references.get(setting.image) ?? (await resolveImage(system, setting.image, images, setting)).reference;
    references.set(setting.image, reference);
    const { Config } = await inspectImage(engine, reference, setting.platform);
    imageVolumes.set(id, Object.keys(Config.Volumes ?? {}));
  }
  const settings = completeAllMounts(given, imageVolumes);
  for (const { run, stuck } of skipSweep ? [] : await sweep(engine, sweepLimitMs)) {
    if (stuck !== undefined)
      progress?.(`could not remove all of the dead run ${run}: see \`pitchpole doctor --clean\``);
  }
  return {
    base,
    agentImage: tracesStore ? await withXfsTools(base, images) : base,
    // The nodes of a mechanism run on the base image.
    imageOf: (name) => references.get(name) ?? base,
    requireImage: async (name) => (await resolveImage(system, name, images)).reference,
    resources: await resourcesOf(engine),
    settings,
    helpers,
    all,
    isBehind: (id) => id in helpers || (system !== undefined && clientRole !== undefined && roles[id] !== clientRole),
  };
}

/** They depend on Python, so the base image does without them. A failure that then needs XFS stays a suspicion. */
function withXfsTools(base: string, images: ImageOptions): Promise<string> {
  return targetImage({ name: 'xfs-tools', packages: ['xfsprogs'] }, images).catch((error: unknown) => {
    images.progress?.(errorMessage(error));
    return base;
  });
}
