/** Builds the images of a Compose project from their present sources, as `docker compose up --build` does. */
import { isAbsolute, resolve } from 'node:path';
import { execa } from 'execa';
import type { ImageBuild, SystemContainer } from '#harness/core/model/stack/container';
import { createSecrets } from '#harness/core/secrets/secrets';
import { defined } from '#harness/core/util/defined';
import { HarnessError } from '#harness/core/util/errors';
import { learnVariables } from '#harness/core/util/secrets';
import { shellWord } from '#harness/core/util/shell';
import { learnContainer } from '../../common/container-secrets.ts';
import { baseImagesOf } from '../../common/dockerfile.ts';
import { provideOnce } from './once.ts';
import { type ImageOptions, imageExists, isOffline } from './pull.ts';

type ComposeBuild = NonNullable<ImageBuild['compose']>;

interface Builder {
  readonly setting: SystemContainer;
  readonly build: ImageBuild;
  readonly compose: ComposeBuild;
}

const shownLines = 12;
const shownColumns = 300;

/**
 * @param stack all containers, of which some may build the images that the others need
 * @param users those whose images are needed
 * @throws HarnessError if a build is impossible or fails
 */
export async function buildImages(
  stack: readonly SystemContainer[],
  options: ImageOptions,
  users = stack,
): Promise<void> {
  for (const builder of inBuildOrder(stack, users)) {
    const { build, compose } = builder;
    await provideOnce(options.engine, compose.image, JSON.stringify(build), async () => {
      if (isOffline(options)) await refuseDownloads(build, compose, options);
      await runBuild(builder, options);
    });
  }
}

/** One service's Dockerfile may start from the image of another. */
function inBuildOrder(stack: readonly SystemContainer[], users: readonly SystemContainer[]): Builder[] {
  const builders = stack.flatMap((setting): Builder[] => {
    const { build } = setting;
    return build?.compose === undefined ? [] : [{ setting, build, compose: build.compose }];
  });
  const seen = new Set<string>();
  const buildersOf = (image: string): Builder[] => {
    const builder = builders.find(({ compose }) => withoutLatest(compose.image) === withoutLatest(image));
    if (builder === undefined || seen.has(builder.compose.image)) return [];
    seen.add(builder.compose.image);
    return [...baseImagesOf(builder.build).flatMap(buildersOf), builder];
  };
  return users.flatMap(({ image }) => buildersOf(image));
}

const withoutLatest = (image: string): string => image.replace(/:latest$/, '');

/** Compose has no flag that forbids a build to pull. */
async function refuseDownloads(build: ImageBuild, { image, pulls }: ComposeBuild, { engine }: ImageOptions) {
  const needed = isAbsolute(build.context) ? [] : ['its remote context'];
  for (const base of baseImagesOf(build)) if (pulls || !(await imageExists(engine, base))) needed.push(`\`${base}\``);
  if (needed.length === 0) return;
  throw new HarnessError({
    code: 'missing',
    message: `Building the image \`${image}\` would download ${needed.join(', ')}, and pitchpole is offline.`,
    hint: 'Run without --offline and PITCHPOLE_OFFLINE, or load what it needs. To test an existing image, leave out its `build`.',
  });
}

async function runBuild(builder: Builder, { engine, progress }: ImageOptions): Promise<void> {
  const { setting, build, compose } = builder;
  const { image, folder } = compose;
  const [program, ...words] = commandOf(builder);
  progress?.(`building ${image}`);
  const { failed, all, signal, exitCode, shortMessage } = await execa(program, words, {
    cwd: folder,
    // An attestation has the time of the build, which would give an unchanged image a new ID.
    env: { BUILDX_NO_DEFAULT_ATTESTATIONS: '1' },
    input: build.inline ?? '',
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
      `The build of the image \`${image}\` failed:`,
      ...lines.map((line) => secrets.mask(line).slice(0, shownColumns)),
    ].join('\n  '),
    hint: `See the whole output with \`${[program, ...words.map(withoutValue)].map(shellWord).join(' ')}\`.`,
  });
}

/** Without Compose, `docker build` does the same for a plain `build` section. */
function commandOf({ setting, build, compose }: Builder): [string, ...string[]] {
  const { service, image, pulls, otherKeys } = compose;
  const [program, ...flags] = compose.command;
  if (program !== undefined) return [program, ...flags, 'build', service];
  if (otherKeys.length > 0) {
    throw new HarnessError({
      code: 'missing',
      message: `The image \`${image}\` cannot be built without Docker Compose, because \`${service}\` has \`build.${otherKeys[0]}\`.`,
      hint: 'Install Docker Compose 2.20 or later. To test an existing image, leave out its `build`.',
    });
  }
  const { context, dockerfile, inline, target, args = {} } = build;
  const file = dockerfile !== undefined && isAbsolute(context) ? resolve(context, dockerfile) : dockerfile;
  const values = defined({ tag: image, file: inline === undefined ? file : '-', target, platform: setting.platform });
  return [
    'docker',
    'build',
    '--force-rm',
    ...(pulls ? ['--pull'] : []),
    ...Object.entries(values).map(([name, value]) => `--${name}=${value}`),
    ...Object.entries(args).map(([name, value]) => `--build-arg=${name}=${value}`),
    context,
  ];
}

/** The value of a build argument may be a secret. */
const withoutValue = (word: string): string => word.replace(/^(--build-arg=[^=]*)=.*/s, '$1');
