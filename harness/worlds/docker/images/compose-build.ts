/** Builds the images of a Compose project when `docker compose up` would, by calling Compose. */
import { isAbsolute } from 'node:path';
import { execa } from 'execa';
import type { ImageBuild, SystemContainer } from '#harness/core/model/stack/container';
import { createSecrets } from '#harness/core/secrets/secrets';
import { HarnessError } from '#harness/core/util/errors';
import { learnVariables } from '#harness/core/util/secrets';
import { shellWord } from '#harness/core/util/shell';
import { learnContainer } from '../../common/container-secrets.ts';
import { baseImagesOf } from '../../common/dockerfile.ts';
import type { Engine } from '../engine/engine.ts';
import { type ImageOptions, imageExists, isOffline, pull } from './pull.ts';

type ComposeBuild = NonNullable<ImageBuild['compose']>;

/** An image is built at most once for each connection, so that all runs of a suite use the same one. */
const builds = new WeakMap<Engine, Map<string, Promise<void>>>();

const shownLines = 12;
const shownColumns = 300;

/**
 * @param rebuild also build the images that the engine has, like `docker compose up --build`
 * @throws HarnessError if a build is impossible or fails
 */
export async function buildImages(
  settings: readonly SystemContainer[],
  options: ImageOptions,
  rebuild = false,
): Promise<void> {
  const started = builds.get(options.engine) ?? new Map<string, Promise<void>>();
  builds.set(options.engine, started);
  for (const setting of inBuildOrder(settings)) {
    const { build, build: { compose } = {} } = setting;
    if (build === undefined || compose === undefined || !settings.some(({ image }) => image === compose.image))
      continue;
    const provide = async (): Promise<void> => {
      if (!rebuild && (await isAvailable(compose, setting, options))) {
        options.progress?.(
          `using the existing image ${compose.image} (after a change, rebuild it or, with \`-w docker\`, add \`--build\`)`,
        );
        return;
      }
      if (isOffline(options)) await refuseDownloads(build, compose, options);
      await runCompose(setting, compose, options);
    };
    if (!started.has(compose.image)) started.set(compose.image, provide());
    await started.get(compose.image);
  }
}

/** One service's Dockerfile may start from the image of another. */
function inBuildOrder(settings: readonly SystemContainer[]): SystemContainer[] {
  const seen = new Set<SystemContainer>();
  const withBases = (setting: SystemContainer): SystemContainer[] => {
    if (setting.build === undefined || seen.has(setting)) return [];
    seen.add(setting);
    const bases = baseImagesOf(setting.build).map(withoutLatest);
    return [...settings.filter(({ image }) => bases.includes(withoutLatest(image))).flatMap(withBases), setting];
  };
  return settings.flatMap(withBases);
}

const withoutLatest = (image: string): string => image.replace(/:latest$/, '');

async function isAvailable({ image, when }: ComposeBuild, setting: SystemContainer, options: ImageOptions) {
  if (when === 'unavailable') return (await pull(image, options, setting)) === undefined;
  return when === 'missing' && imageExists(options.engine, image, setting.platform);
}

/** Compose has no flag that forbids a build to pull. */
async function refuseDownloads(build: ImageBuild, { image, pulls }: ComposeBuild, { engine }: ImageOptions) {
  const needed = isAbsolute(build.context) ? [] : ['its remote context'];
  for (const base of baseImagesOf(build)) if (pulls || !(await imageExists(engine, base))) needed.push(`\`${base}\``);
  if (needed.length === 0) return;
  throw new HarnessError({
    code: 'missing',
    message: `Building the image \`${image}\` would download ${needed.join(', ')}, and pitchpole is offline.`,
    hint: 'Build it with `docker compose build`, or run without --offline and PITCHPOLE_OFFLINE.',
  });
}

async function runCompose(setting: SystemContainer, compose: ComposeBuild, { engine, progress }: ImageOptions) {
  const { service, image, command, folder } = compose;
  const [program, ...flags] = command;
  if (program === undefined) {
    throw new HarnessError({
      code: 'missing',
      message: `The image \`${image}\` of \`${service}\` cannot be built, because Docker Compose is not installed.`,
      hint: `Install Docker Compose 2.20 or later, or run \`docker build -t ${image} .\` in the folder of its Dockerfile, and leave out any --build.`,
    });
  }
  progress?.(`building ${image} with Docker Compose`);
  const words = [...flags, 'build', service];
  const { failed, all, signal, exitCode, shortMessage } = await execa(program, words, {
    cwd: folder,
    stdin: 'ignore',
    all: true,
    reject: false,
  });
  if (!failed && (await imageExists(engine, image))) return;
  if (signal === 'SIGINT' || exitCode === 130) {
    throw new HarnessError({
      code: 'interrupted',
      message: `The build of \`${image}\` was interrupted.`,
      hint: 'Run it again.',
    });
  }
  const secrets = createSecrets();
  learnVariables(secrets, process.env);
  learnContainer(secrets, setting, [folder]);
  const lines = (all?.trim() || shortMessage || '').split('\n').slice(-shownLines);
  throw new HarnessError({
    code: 'missing',
    message: [
      `Docker Compose did not build the image \`${image}\`:`,
      ...lines.map((line) => secrets.mask(line).slice(0, shownColumns)),
    ].join('\n  '),
    hint: `See the whole output with \`${[program, ...words].map(shellWord).join(' ')}\`.`,
  });
}
