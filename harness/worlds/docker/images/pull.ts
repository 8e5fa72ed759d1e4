/** The only code that contacts an image registry. */
import type { ImageInspectInfo } from 'dockerode';
import { milliseconds } from '#harness/core/model/define';
import type { SystemContainer } from '#harness/core/model/stack/container';
import { defined } from '#harness/core/util/defined';
import { errorMessage, HarnessError } from '#harness/core/util/errors';
import { credentialsFor, registryOf } from '../engine/credentials.ts';
import { drain, type Engine, reasonOf, statusOf } from '../engine/engine.ts';
import { provideOnce } from './once.ts';

export interface ImageOptions {
  readonly engine: Engine;
  readonly progress?: ((text: string) => void) | undefined;
  /** Never contact a registry. Default: the value of `PITCHPOLE_OFFLINE`. */
  readonly offline?: boolean | undefined;
}

export type PullOptions = Pick<SystemContainer, 'pull' | 'pullAfter' | 'platform'>;

export const isOffline = ({ offline }: ImageOptions): boolean =>
  offline ?? /^(1|true|yes|on)$/i.test(process.env.PITCHPOLE_OFFLINE ?? '');

/**
 * Makes sure that the engine has an image that pitchpole does not build, such as the user's own.
 *
 * @throws HarnessError `missing`
 */
export async function requireExternalImage(
  reference: string,
  options: ImageOptions,
  how: PullOptions = {},
): Promise<string> {
  const failure = await pull(reference, options, how);
  if (failure === undefined) return reference;
  const registry = registryOf(reference);
  const login = `docker login${registry.includes('://') ? '' : ` ${registry}`}`;
  const build = `Build it with \`docker build -t ${reference} .\` or \`docker compose build\``;
  let hint = `${build}, or use another image. If it is private, log in with \`${login}\`.`;
  if (/toomanyrequests|rate limit/i.test(failure)) hint = `Log in with \`${login}\`, which raises the limit, or wait.`;
  if (isOffline(options))
    hint = `${build}, load it with \`docker load\`, or run without --offline and PITCHPOLE_OFFLINE.`;
  let message = `The engine does not have the image \`${reference}\`, and it could not be pulled (${failure}).`;
  if (await imageExists(options.engine, reference, how.platform)) {
    message = `The image \`${reference}\` could not be pulled, as its pull policy demands (${failure}).`;
    hint = `Log in with \`${login}\`, or try again later. To test the engine's older copy, add --offline.`;
  }
  throw new HarnessError({ code: 'missing', message, hint });
}

/** @returns undefined if the engine has the image afterwards, as recent as its policy demands, and otherwise the reason why not */
export async function pull(
  reference: string,
  options: ImageOptions,
  how: PullOptions = {},
): Promise<string | undefined> {
  const { engine } = options;
  const present = await findImage(engine, reference, how.platform);
  if (present !== undefined && (isOffline(options) || !isOutdated(present, how))) return undefined;
  if (isOffline(options)) return 'pitchpole is offline';
  if (how.pull === 'never') return 'its pull policy forbids it';
  const download = (): Promise<void> => downloadImage(reference, options, how.platform);
  const isOnce = present !== undefined || how.pull === 'always';
  const pulled = isOnce ? provideOnce(engine, reference, `a registry, for ${how.platform}`, download) : download();
  return pulled.then(() => undefined, errorMessage);
}

function isOutdated(image: ImageInspectInfo, { pull: policy, pullAfter }: PullOptions): boolean {
  if (pullAfter === undefined) return policy === 'always';
  // Compose asks the same field. An engine that has not recorded it gives the year 1, or nothing.
  const { Metadata } = image as { readonly Metadata?: { readonly LastTagTime?: string } };
  return milliseconds(Date.now() - Date.parse(Metadata?.LastTagTime ?? '1970')) > pullAfter;
}

async function downloadImage(reference: string, { engine, progress }: ImageOptions, platform?: string): Promise<void> {
  let credentialsError = '';
  // Go on without credentials: a public image needs none, and Docker's config often names a helper that is not installed.
  const authconfig = await credentialsFor(reference).catch((error: unknown) => {
    credentialsError = `; ${reasonOf(error)}`;
    return undefined;
  });
  try {
    progress?.(`pulling ${reference}`);
    await drain(await engine.pull(reference, defined({ authconfig, platform })));
  } catch (cause) {
    throw new Error(`${reasonOf(cause)}${credentialsError}`, { cause });
  }
}

export const imageExists = async (engine: Engine, reference: string, platform?: string): Promise<boolean> =>
  (await findImage(engine, reference, platform)) !== undefined;

/** @param platform such as `linux/amd64`. Default: the one that the engine prefers. */
export function inspectImage(engine: Engine, reference: string, platform?: string): Promise<ImageInspectInfo> {
  if (!platform?.includes('/')) return engine.getImage(reference).inspect();
  // The containerd store keeps several platforms under one name. Older engines ignore the parameter, and the library drops it.
  const options = { platform: JSON.stringify(platformOf(platform)) };
  const request = {
    path: `/images/${reference}/json?`,
    method: 'GET',
    options,
    statusCodes: { 200: true, 404: 'no such image' },
  };
  return new Promise((resolve, reject) =>
    engine.modem.dial(request, (error: unknown, image: unknown) =>
      error ? reject(error) : resolve(image as ImageInspectInfo),
    ),
  );
}

async function findImage(engine: Engine, reference: string, platform?: string): Promise<ImageInspectInfo | undefined> {
  try {
    const image = await inspectImage(engine, reference, platform);
    const wanted = platform === undefined ? undefined : platformOf(platform).architecture;
    return wanted === undefined || image.Architecture === wanted ? image : undefined;
  } catch (error) {
    if (statusOf(error) === 404) return undefined;
    throw error;
  }
}

const architectures: Readonly<Record<string, string>> = { x86_64: 'amd64', aarch64: 'arm64' };

function platformOf(text: string): { os: string | undefined; architecture?: string; variant?: string } {
  const [os, architecture, variant] = text.split('/');
  return { os, ...defined({ architecture: architecture && (architectures[architecture] ?? architecture), variant }) };
}
