/** Builds or pulls an image once for a command, so that all its runs use the image whose ID was recorded. */
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import type { Engine } from '../engine/engine.ts';

const sharedName = 'pitchpole.images';

/** Where each image came from when this worker thread was started. Empty in the thread of the command. */
const inherited = new Map(getEnvironmentData(sharedName) as Map<string, string> | undefined);
const shared = new Map(inherited);

/** A command has one connection. */
const latest = new WeakMap<Engine, Map<string, { readonly source: string; readonly done: Promise<void> }>>();

/** @param source what the image is made from. Two projects may use one name for different images. */
export function provideOnce(
  engine: Engine,
  image: string,
  source: string,
  provide: () => Promise<void>,
): Promise<void> {
  const images = latest.get(engine) ?? new Map();
  latest.set(engine, images);
  const known = images.get(image);
  if (known?.source === source) return known.done;
  async function provideAndShare(): Promise<void> {
    if (inherited.get(image) === source) return;
    inherited.delete(image);
    await provide();
    setEnvironmentData(sharedName, shared.set(image, source));
  }
  const done = provideAndShare();
  images.set(image, { source, done });
  return done;
}
