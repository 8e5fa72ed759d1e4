/** Finds the entry file, arguments and environment of a Node.js service on this machine. */
import { readFileSync } from 'node:fs';
import { dirname, join, posix, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Mount, SystemContainer } from '../../core/model/container.ts';
import type { ServiceProgram } from '../../core/model/service-program.ts';
import { repositoryOf } from '../../core/util/image-choice.ts';
import { isFile, readDockerfile, type Stage, sourceOf } from '../../system/dockerfile.ts';
import type { NodeProgramOptions } from '../node/options.ts';
import { nodeCommandOf } from './node-command.ts';
import { nameTheEntry, refusal } from './refusal.ts';

export interface NodePlan extends NodeProgramOptions {
  readonly root: string;
  readonly stopSignal: string | undefined;
}

/** @throws HarnessError if the container does not run a Node.js file that is on this machine, and `program` names none */
export function nodePlanOf(service: string, container: SystemContainer, program: ServiceProgram): NodePlan {
  const stage = container.build && readDockerfile(container.build);
  const workingFolder = container.workingFolder ?? stage?.workingFolder ?? '/';
  const locate = (path: string): string | undefined => hostFile(posix.resolve(workingFolder, path), container, stage);
  const manifest = locate('package.json');
  // As in Docker, another entry point cancels the image's command.
  const imageCommand = container.entrypoint === undefined ? stage?.command : undefined;
  const words = [...(container.entrypoint ?? stage?.entrypoint ?? []), ...(container.command ?? imageCommand ?? [])];
  const variables = { ...stage?.environment, ...container.environment };
  const command = nodeCommandOf(words, variables, () => scriptsOf(manifest));
  const found = typeof command === 'string' ? undefined : command;

  let entry = program.entry && hostPath(program.entry);
  if (entry !== undefined && !isFile(entry)) {
    throw refusal(`there is no file \`${entry}\``, 'Correct its `entry`, or build the application first.');
  }
  if (entry === undefined) {
    if (found === undefined) throw refusal(whyNoProgram(container, words, String(command)), hintFor(service));
    entry = ['', '.js', '/index.js'].map((ending) => locate(found.file + ending)).find((file) => file !== undefined);
    if (entry === undefined) {
      const hint = `Install and build the application on this machine. ${nameTheEntry(service)}`;
      throw refusal(`its entry file \`${found.file}\` was not found outside its image`, hint);
    }
  }
  if (found === undefined && program.args === undefined && container.command?.[0]?.startsWith('-') === true) {
    throw refusal('its command has only the arguments of an unknown entry point', 'Give them as `args` in `programs`.');
  }
  const usualRoot = program.entry === undefined && manifest !== undefined ? dirname(manifest) : packageOf(entry);
  return {
    entry,
    args: program.args ?? found?.args ?? [],
    nodeOptions: found?.nodeOptions ?? [],
    env: { ...(found?.environment ?? variables), ...program.environment },
    root: program.workingFolder === undefined ? usualRoot : hostPath(program.workingFolder),
    stopSignal: container.stopSignal ?? stage?.stopSignal,
  };
}

const whyNoProgram = ({ build, image }: SystemContainer, words: readonly string[], reason: string): string =>
  build === undefined && repositoryOf(image) !== 'node' && words[0] !== 'node'
    ? `the image \`${image}\` is not known to be Node.js, PostgreSQL or Redis`
    : reason;

const hintFor = (service: string): string =>
  `${nameTheEntry(service)} Any other program needs containers (\`-w docker\`), or a stand-in written in Node.js.`;

export const hostPath = (path: string | URL): string =>
  typeof path === 'string' ? resolve(path) : fileURLToPath(path);

/** The file or folder on this machine that a mount shows, if it shows one. */
export function mountSource(mount: Mount): string | undefined {
  if ('from' in mount) return hostPath(mount.from);
  return 'copy' in mount ? hostPath(mount.copy) : undefined;
}

/**
 * The file on this machine that stands for a path in the container. A file that the image's build creates, such as `dist/main.js`,
 * is looked up beside the source of the nearest `package.json`.
 */
function hostFile(path: string, { mounts = [] }: SystemContainer, stage: Stage | undefined): string | undefined {
  const find = (wanted: string): string | undefined => {
    const mounted = mounts
      .toSorted((a, b) => b.to.length - a.to.length)
      .flatMap((mount) => {
        const [source, rest] = [mountSource(mount), posix.relative(mount.to, wanted)];
        return source === undefined || rest.startsWith('..') ? [] : [join(source, rest)];
      });
    return mounted.find(isFile) ?? (stage && sourceOf(stage, wanted));
  };
  const candidates = ancestorsOf(path).flatMap((folder) => {
    const manifest = find(posix.join(folder, 'package.json'));
    return manifest === undefined ? [] : [join(dirname(manifest), relative(folder, path))];
  });
  return find(path) ?? candidates.find(isFile);
}

/** The folders that contain `path`, innermost first. */
const ancestorsOf = (path: string): string[] =>
  path === dirname(path) ? [] : [dirname(path), ...ancestorsOf(dirname(path))];

const packageOf = (entry: string): string =>
  ancestorsOf(entry).find((folder) => isFile(join(folder, 'package.json'))) ?? dirname(entry);

function scriptsOf(manifest: string | undefined): Readonly<Record<string, string>> {
  try {
    return manifest === undefined ? {} : (JSON.parse(readFileSync(manifest, 'utf8')).scripts ?? {});
  } catch {
    throw refusal(`\`${manifest}\` is not valid JSON`, 'Correct the file.');
  }
}
