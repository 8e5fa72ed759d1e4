/**
 * Builds images. If a registry is reachable, the base is the official Debian Node image. Otherwise it is assembled from
 * the host's Debian packages and imported, with the running Node binary, so that containers use the same Node as the
 * harness.
 *
 * Each image is built once. Its tag is a hash of all its inputs.
 */
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { ImageRecipe, OfficialImage, System } from '#harness/core/model/target';
import { HarnessError } from '#harness/core/util/errors';
import { drain, type Engine, imageLabel, reasonOf } from '../engine/engine.ts';
import { withBuildFolder } from './build-folder.ts';
import { addSystemFiles, backportsSource, copyNode, download, mergedFolders, unpack } from './debian-root.ts';
import { fetchPrograms, programsOf } from './programs.ts';
import { type ImageOptions, imageExists, pull } from './pull.ts';
import { packAsRoot, tarball } from './tarball.ts';

/** Increment when the build process changes, so that old images are not reused. */
const generation = 1;

/** The fault agent's tools: namespaces, loop devices, packet filters, file systems, and Perl with `Time::HiRes`. */
export const basePackages = [
  ...['bash', 'dash', 'coreutils', 'libc-bin', 'grep', 'sed', 'findutils', 'hostname', 'procps', 'tar', 'perl'],
  ...['util-linux', 'mount', 'iptables', 'iproute2', 'e2fsprogs'],
];
/** The libraries that the Node binary needs. The official image already has them. */
const nodeLibraries = ['libc6', 'libstdc++6', 'libgcc-s1', 'libatomic1'];
const locale = 'ENV LANG=C.UTF-8';

/** Returns the base image's reference, building it if needed. Mechanism nodes and the fault agent run on it. */
export async function baseImage(options: ImageOptions): Promise<string> {
  const { engine, progress } = options;
  const reference = baseReference();
  if (await imageExists(engine, reference)) return reference;
  const from = `node:${process.versions.node.split('.')[0]}-bookworm-slim`;
  const pullError = await pull(from, options);
  try {
    if (pullError === undefined) {
      progress?.('building the base image');
      const run = `RUN ${installLine(basePackages)} && mkdir -p /data`;
      await buildFromLines(engine, reference, 'base', [`FROM ${from}`, run, locale, 'ENTRYPOINT []'], progress);
    } else {
      progress?.(`cannot pull ${from} (${pullError}): building the base image from this host's Debian packages`);
      await bootstrapBase(engine, reference, progress);
    }
  } catch (cause) {
    throw imageError('base', cause, pullError);
  }
  return reference;
}

/** The recipes to build for a system. Any other image that its containers use must be present or pullable. */
export const recipesOf = (system: Pick<System, 'image' | 'images'> | undefined): readonly ImageRecipe[] => [
  ...(system?.image === undefined ? [] : [system.image]),
  ...(system?.images ?? []),
];

const preparation = ({ prepare }: Pick<ImageRecipe, 'prepare'>): readonly string[] =>
  prepare === undefined ? [] : [`RUN ${JSON.stringify(['bash', '-c', prepare])}`];

/** The inputs that determine the image's tag. */
const inputsOf = (recipe: ImageRecipe): readonly string[] => [
  ...recipe.packages,
  ...(recipe.backports === true ? ['backports'] : []),
  ...programsOf(recipe),
  ...preparation(recipe),
];

/** Concurrent runs share one build. */
const building = new Map<string, Promise<string>>();

/** Returns the reference of a target's image, building it on the base image if needed. */
export function targetImage(recipe: ImageRecipe, options: ImageOptions): Promise<string> {
  const reference = referenceOf(recipe);
  const build = building.get(reference) ?? findOrBuild(recipe, options).finally(() => building.delete(reference));
  building.set(reference, build);
  return build;
}

async function findOrBuild(recipe: ImageRecipe, options: ImageOptions): Promise<string> {
  const { engine, progress } = options;
  const base = await baseImage(options);
  const reference = referenceOf(recipe);
  if (await imageExists(engine, reference)) return reference;
  const { published } = recipe;
  if (published !== undefined && (await pull(published, options)) === undefined) return published;
  const parent = recipe.upon === undefined ? base : await targetImage(recipe.upon, options);
  const contents = [...recipe.packages, ...programsOf(recipe)];
  progress?.(`building the image of ${recipe.name}${contents.length === 0 ? '' : ` (${contents.join(', ')})`}`);
  try {
    await buildLayer(engine, reference, recipe, parent, progress);
  } catch (cause) {
    throw imageError(recipe.name, cause);
  }
  return reference;
}

/** Returns the reference of an image that is derived from the makers' image `from`, which the engine must have. */
export async function adaptedImage(
  name: string,
  from: string,
  official: OfficialImage,
  options: ImageOptions,
): Promise<string> {
  const { engine, progress } = options;
  const { program } = official;
  const lines = [
    ...(program === undefined
      ? [`FROM ${from}`, 'USER root', 'ENTRYPOINT []', 'HEALTHCHECK NONE']
      : [`FROM ${await baseImage(options)}`, `COPY --from=${from} ${program} ${program}`]),
    ...preparation(official),
  ];
  // The ID, because a tag can move.
  const reference = `pitchpole/${name}:${hashOf((await engine.getImage(from).inspect()).Id, ...lines)}`;
  if (await imageExists(engine, reference)) return reference;
  await buildFromLines(engine, reference, name, lines, progress).catch((cause: unknown) => {
    const message = `Cannot adapt \`${from}\` to the target \`${name}\` (${reasonOf(cause)}).`;
    throw new HarnessError({ code: 'missing', message, hint: 'Use a variant of the image that has bash.', cause });
  });
  return reference;
}

/** The tag of a target's image on this host, whether or not it has been built. */
export const referenceOf = (recipe: ImageRecipe): string =>
  `pitchpole/${recipe.name}:${hashOf(recipe.upon === undefined ? baseReference() : referenceOf(recipe.upon), ...inputsOf(recipe))}`;

/** The tag of the base image. */
export const baseReference = (): string =>
  `pitchpole/base:${hashOf(process.version, process.arch, ...basePackages, ...nodeLibraries)}`;

const hashOf = (...parts: readonly string[]): string =>
  createHash('sha256')
    .update(JSON.stringify([generation, ...parts]))
    .digest('hex')
    .slice(0, 12);

const installLine = (packages: readonly string[]): string =>
  `apt-get update && apt-get install -y --no-install-recommends ${packages.join(' ')} && rm -rf /var/lib/apt/lists/*`;

/** Marks a bootstrapped image, which has no package manager, and lists its packages. */
const bootstrapLabel = 'pitchpole.bootstrapped';

async function bootstrapBase(engine: Engine, reference: string, progress?: (text: string) => void): Promise<void> {
  await withBuildFolder(async (folder) => {
    const root = join(folder, 'root');
    const packages = await download(folder, { packages: [...basePackages, ...nodeLibraries] }, progress);
    await unpack(packages, root);
    await addSystemFiles(root);
    await copyNode(root);
    const archive = join(folder, 'root.tar');
    await packAsRoot(archive, root, ['.']);
    const [repo, tag] = reference.split(':');
    const names = packages.map((file) => file.split('/').pop() as string);
    const changes = [
      'ENV PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
      locale,
      `LABEL ${imageLabel}=base`,
      // Lets a derived image skip the packages that are already present.
      `LABEL ${bootstrapLabel}=${names.map((name) => name.split('_')[0]).join(',')}`,
    ];
    // The library accepts a stream, and repeats `changes` in the query for each array element.
    await drain(await engine.importImage(createReadStream(archive), { repo, tag, changes }));
    progress?.(`${reference} was built from ${packages.length} packages`);
  });
}

async function buildLayer(
  engine: Engine,
  reference: string,
  recipe: ImageRecipe,
  base: string,
  progress?: (text: string) => void,
): Promise<void> {
  const { Config } = await engine.getImage(base).inspect();
  const present = Config.Labels?.[bootstrapLabel]?.split(',');
  await withBuildFolder(async (folder) => {
    const src = ['Dockerfile'];
    const lines = [`FROM ${base}`];
    const hasPackages = recipe.packages.length > 0;
    if (hasPackages && present === undefined) {
      if (recipe.backports === true) lines.push(`RUN ${backportsSource} > /etc/apt/sources.list.d/backports.list`);
      lines.push(`RUN ${installLine(recipe.packages)}`);
    } else if (hasPackages && present !== undefined) {
      const packages = await download(folder, recipe, progress);
      const missing = packages.filter((file) => !present.includes(file.split('/').pop()?.split('_')[0] as string));
      await packLayer(missing, folder);
      src.push('layer.tar');
      lines.push('ADD layer.tar /');
    }
    for (const fetched of await fetchPrograms(recipe, folder, progress)) {
      // An archive preserves links and modes.
      await packAsRoot(join(folder, `${fetched}.tar`), folder, [fetched]);
      src.push(`${fetched}.tar`);
      lines.push(`ADD ${fetched}.tar /opt/${recipe.name}/`);
    }
    await writeFile(join(folder, 'Dockerfile'), dockerfile(recipe.name, [...lines, ...preparation(recipe)]));
    // The engine echoes each step, and this step is a whole script.
    const report = (text: string): void => progress?.(text.replace(/RUN \["bash".*/s, 'running the prepare script'));
    await drain(await engine.buildImage({ context: folder, src }, { t: reference, forcerm: true }), report);
  });
}

async function packLayer(packages: readonly string[], folder: string): Promise<void> {
  const root = join(folder, 'root');
  await unpack(packages, root);
  // Leave out the symlinks into /usr: a layer that contained `/bin` as a link would replace the folder.
  const folders = (await readdir(root)).filter((name) => !mergedFolders.includes(name));
  const archive = join(folder, 'layer.tar');
  await packAsRoot(archive, root, folders);
}

async function buildFromLines(
  engine: Engine,
  reference: string,
  name: string,
  lines: readonly string[],
  progress?: (text: string) => void,
): Promise<void> {
  const { Readable } = await import('node:stream');
  const context = await tarball([{ name: 'Dockerfile', bytes: dockerfile(name, lines) }]);
  await drain(await engine.buildImage(Readable.from([context]), { t: reference, forcerm: true }), progress);
}

const dockerfile = (name: string, lines: readonly string[]): string =>
  [...lines, `LABEL ${imageLabel}=${name}`, ''].join('\n');

function imageError(name: string, cause: unknown, pullError = 'no registry is reachable'): HarnessError {
  if (cause instanceof HarnessError) return cause;
  const missingTool = cause instanceof Error && 'code' in cause && cause.code === 'ENOENT';
  const reason = missingTool ? `${pullError}, and this host has no Debian tools to build it with` : reasonOf(cause);
  return new HarnessError({
    code: 'missing',
    message: `Cannot build the image for \`${name}\` (${reason}).`,
    hint: 'Give the engine access to a registry, or run on Debian. `pitchpole doctor` shows what is missing.',
    cause,
  });
}
