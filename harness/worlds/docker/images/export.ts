/** Gets the settings and the files of an image from the engine, for the simulator. */
import { randomBytes } from 'node:crypto';
import type { ImageInspectInfo } from 'dockerode';
import type { SystemContainer } from '#harness/core/model/stack/container';
import type { System } from '#harness/core/model/target';
import { connectEngine, type Engine, ignoreIfGone, ownerLabel, requireEngine, runLabel } from '../engine/engine.ts';
import { owner } from '../engine/owner.ts';
import { sweep } from '../engine/sweep.ts';
import { buildImages } from './compose-build.ts';
import { type ImageOptions, inspectImage } from './pull.ts';
import { resolveImage } from './resolve.ts';

export interface ExportableImage {
  readonly details: ImageInspectInfo;
  /** Gives `read` the whole file system as a tar archive. */
  exportTo(read: (archive: NodeJS.ReadableStream) => Promise<void>): Promise<void>;
}

export interface ImageRequest extends Omit<ImageOptions, 'engine'> {
  /** All containers of the service, of which another may build the image or its base. */
  readonly stack?: readonly SystemContainer[];
}

/** A service keeps its connection, so that its images are built and pulled only once. */
const engines = new WeakMap<System, Engine>();

const sweepLimitMs = 3000;

/**
 * Builds the container's image, or pulls it if necessary.
 *
 * @throws HarnessError `missing` without an engine or without the image
 */
export async function openImage(
  system: System | undefined,
  container: SystemContainer,
  request: ImageRequest,
): Promise<ExportableImage> {
  const engine = (system && engines.get(system)) ?? connectEngine();
  if (system !== undefined) engines.set(system, engine);
  await requireEngine(engine);
  await buildImages([container, ...(request.stack ?? [])], { ...request, engine }, [container]);
  const { reference } = await resolveImage(system, container.image, { ...request, engine }, container);
  const details = await inspectImage(engine, reference, container.platform);
  return {
    details,
    async exportTo(read) {
      request.progress?.(`unpacking ${container.image} into the cache`);
      // An export that was killed has left its container.
      await sweep(engine, sweepLimitMs);
      const Labels = { [runLabel]: randomBytes(4).toString('hex'), [ownerLabel]: owner() };
      // The engine joins the layers. The container is never started.
      const created = await engine.createContainer({
        Image: details.Id,
        Cmd: ['none'],
        Labels,
        HostConfig: { NetworkMode: 'none' },
      });
      try {
        await read(await created.export());
      } finally {
        await ignoreIfGone(created.remove({ v: true }));
      }
    },
  };
}
