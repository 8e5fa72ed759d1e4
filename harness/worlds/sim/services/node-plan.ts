/** Finds the files and the commands of a Node.js service on this machine. */
import { dirname, join, relative, resolve } from 'node:path';
import type { ImageBuild, SystemContainer } from '#harness/core/model/stack/container';
import type { ServiceProgram } from '#harness/core/model/stack/service-program';
import { defined } from '#harness/core/util/defined';
import { HarnessError } from '#harness/core/util/errors';
import { repositoryOf } from '#harness/core/util/image-choice';
import { type BuildStage, readDockerfile } from '../../common/dockerfile.ts';
import { commandIn, environmentIn } from '../../common/image-defaults.ts';
import { missingSources } from '../node/fs/build.ts';
import { isHostFile, isOnHost } from '../node/fs/host.ts';
import { type ImageOptions, imageOf } from '../node/fs/image.ts';
import { ancestorsOf, isWithin } from '../node/fs/paths.ts';
import { filesOfImage } from '../node/loader/packages.ts';
import { findModule } from '../node/loader/resolve.ts';
import { type NodeCommand, type NodeSettings, prepareLaunch } from '../node/options.ts';
import type { Place, Steps } from './command/place.ts';
import { findExecutable, stepsOfCommand } from './command/programs.ts';
import { UnknownProgram } from './command/shell.ts';
import { mountsOf } from './mounts.ts';
import { nameTheEntry, refusal } from './refusal.ts';

export interface NodePlan {
  readonly settings: NodeSettings & { readonly root: string };
  readonly steps: Steps;
  /** The last program, which usually is the service itself. */
  readonly main: NodeCommand;
  /** See `Machine.substitute`. */
  readonly substitutions: readonly string[];
  readonly stopSignal: string | undefined;
  /** The image of Node.js that the container runs or is built from, if it has one. */
  readonly image: string | undefined;
}

/** What a container starts. */
interface Start {
  readonly words: readonly string[];
  readonly place: Place;
  readonly settings: ImageOptions & { readonly root: string; readonly workingFolder: string };
  /** Or why they are not known. */
  readonly steps: Steps | HarnessError;
}

/** @throws HarnessError if the container does not run Node.js files that are on this machine, and `program` names none */
export function nodePlanOf(service: string, container: SystemContainer, program: ServiceProgram): NodePlan {
  const stage = container.build && readDockerfile(container.build);
  if (stage?.unsupported[0] !== undefined && program.entry === undefined) {
    const hint = `Write that in another way, or run on containers (\`-w docker\`). ${nameTheEntry(service)}`;
    throw refusal(`its Dockerfile has \`${stage.unsupported[0]}\`, which the simulator cannot follow`, hint);
  }
  const defect = container.build && whyNotBuilt(container.build, stage);
  if (defect !== undefined && program.entry === undefined)
    throw refusal(defect, `Correct that, because the image cannot be built from these files. ${nameTheEntry(service)}`);
  const notApplied = new Set(stage && [...stage.unsupported, ...stage.skipped]);
  const start = startOf(service, container, stage);
  const plan = program.entry === undefined ? planOfCommand(service, start, program) : planOfEntry(start, program);
  const settings = { ...plan.settings, ...defined({ addons: program.addons }) };
  // This refuses a flag of Node.js that cannot be simulated.
  for (const command of commandsOf(plan.steps)) prepareLaunch({ ...settings, ...command });
  return {
    ...plan,
    settings,
    main: commandsOf(plan.steps).at(-1) as NodeCommand,
    substitutions: [
      ...plan.substitutions,
      ...(defect === undefined ? [] : [defect]),
      ...[...notApplied].map((form) => `\`${form}\` in its Dockerfile was not applied`),
      ...(stage === undefined || program.entry !== undefined ? [] : gapsOf(stage)),
    ],
    stopSignal: container.stopSignal ?? stage?.stopSignal,
    image: [stage?.base ?? container.image].find(isNodeImage),
  };
}

/** Whether a container runs Node.js. One that only seems meant to counts too, so that it is told what is in the way. */
export function isNodeService(service: string, container: SystemContainer): boolean {
  const stage = container.build && readDockerfile(container.build);
  // Nothing can run from a broken build, and `nodePlanOf` says what is wrong with it.
  if (container.build !== undefined && stage === undefined) return true;
  const { words, steps, settings } = startOf(service, container, stage);
  if (!(steps instanceof HarnessError) || nodeCommand.test(words[0] ?? '')) return true;
  const hasProject = stage !== undefined || isHostFile(join(settings.root, 'package.json'));
  return isNodeImage(stage?.base ?? container.image) && (hasProject || words.length === 0);
}

const nodeCommand = /(?:^|\/)(?:node|npm|npx|yarn|pnpm|tsx|ts-node)$/;

function whyNotBuilt(build: ImageBuild, stage: BuildStage | undefined): string | undefined {
  const { context, dockerfile = 'Dockerfile', inline, target } = build;
  // The address may have a token.
  if (/:\/|git@/.test(context) && !isOnHost(context)) return 'its `build` context is not on this machine';
  if (!isOnHost(context)) return `its \`build\` folder \`${context}\` does not exist`;
  if (inline === undefined && !isHostFile(resolve(context, dockerfile)))
    return `there is no \`${dockerfile}\` in \`${context}\``;
  if (stage === undefined)
    return `its Dockerfile has no ${target === undefined ? '`FROM` at its start' : `stage \`${target}\``}`;
  const [source] = missingSources(build, stage);
  return source && `its Dockerfile copies \`${source}\`, which is missing or excluded by \`.dockerignore\``;
}

/** The parts of an image that have no effect. */
function gapsOf({ base, user = 'root' }: BuildStage): string[] {
  const gaps = [
    !isNodeImage(base) &&
      !isPlainLinux(base) &&
      `the variables and the entry point of the base image ${base} were not applied`,
    !/^(?:root|0)\b/.test(user) && `the user ${user} could write everywhere`,
  ];
  return gaps.filter((gap) => gap !== false);
}

const isNodeImage = (image: string): boolean => /(?:^|\/)node(?:js[\w-]*)?$/.test(repositoryOf(image));
const isPlainLinux = (image: string): boolean => /(?:^|\/)(?:alpine|debian|ubuntu|scratch)$/.test(repositoryOf(image));

const commandsOf = (steps: Steps): NodeCommand[] => steps.flatMap((step) => ('run' in step ? step.run : []));

function startOf(service: string, container: SystemContainer, stage: BuildStage | undefined): Start {
  const { build, image: imageName } = container;
  const workingFolder = container.workingFolder ?? stage?.workingFolder ?? '/';
  const layout = { workingFolder, ...defined({ build }), ...mountsOf(container) };
  const root = rootOf(layout);
  const image = imageOf({ ...layout, root });
  const env = environmentIn(container, stage?.environment);
  const place = {
    files: filesOfImage(image),
    list: (path: string) => image.list(path),
    cwd: workingFolder,
    env,
    folders: [],
    depth: 0,
  };
  const words = commandIn(container, stage ?? {});
  const isOfNode = isNodeImage(stage?.base ?? imageName);
  const settings = { ...layout, root };
  try {
    const steps = stepsOfCommand(isOfNode ? afterOfficialEntryPoint(words, place) : words, place);
    if (commandsOf(steps).length === 0) throw new UnknownProgram('does not start Node.js');
    return { words, place, steps, settings };
  } catch (error) {
    if (error instanceof HarnessError) return { words, place, settings, steps: error };
    if (!(error instanceof UnknownProgram)) throw error;
    const reason = words.length === 0 ? 'it has no command' : `its command \`${words.join(' ')}\` ${error.message}`;
    const hint = `${nameTheEntry(service)} To run the command from its image instead, give it \`{ server: 'linux' }\` there.`;
    return { words, place, settings, steps: refusal(reason, hint) };
  }
}

/** The official images start a command as it is, and a flag or a file with `node`. A project may have its own script of that name. */
function afterOfficialEntryPoint(given: readonly string[], place: Place): readonly string[] {
  const isOfficial =
    /(?:^|\/)docker-entrypoint\.sh$/.test(given[0] ?? '') && findExecutable(given[0] ?? '', place) === undefined;
  const words = isOfficial ? given.slice(1) : given;
  return /^-|\.[cm]?js$/.test(words[0] ?? '') ? ['node', ...words] : words;
}

/** The folder on this machine that stands for the working directory. Its packages are installed there, or above. */
function rootOf(layout: ImageOptions & { readonly workingFolder: string }): string {
  const image = imageOf({ ...layout, root: '/' });
  const manifest = image.sourceOf(join(layout.workingFolder, 'package.json'));
  return (manifest && dirname(manifest)) ?? layout.mounts?.[layout.workingFolder] ?? layout.build?.context ?? '/';
}

type Plan = Pick<NodePlan, 'settings' | 'steps' | 'substitutions'>;

function planOfCommand(service: string, { steps, settings, place }: Start, program: ServiceProgram): Plan {
  if (steps instanceof HarnessError) throw steps;
  const commands = commandsOf(steps);
  const missing = commands.find(({ entry, cwd = '/' }) => findModule(place.files, resolve(cwd, entry)) === undefined);
  if (missing !== undefined) {
    const hint = `Install and build the application on this machine, beside its package.json. ${nameTheEntry(service)}`;
    throw refusal(`its entry file \`${missing.entry}\` was not found outside its image`, hint);
  }
  const changed = (run: NodeCommand): NodeCommand => ({
    ...run,
    ...(run === commands.at(-1) && defined({ args: program.args })),
    env: { ...run.env, ...program.environment },
  });
  const root = program.workingFolder === undefined ? undefined : String(program.workingFolder);
  return {
    settings: {
      ...settings,
      made: place.folders,
      ...(root !== undefined && { root, mounts: { [settings.workingFolder]: root, ...settings.mounts } }),
    },
    steps: steps.map((step) => ('run' in step ? { ...step, run: changed(step.run) } : step)),
    substitutions: [],
  };
}

/** The file runs in place of the whole command: in the image if that has it, and otherwise where it is on this machine. */
function planOfEntry({ words, place, steps, settings }: Start, program: ServiceProgram): Plan {
  const entry = String(program.entry);
  if (!isHostFile(entry))
    throw refusal(`there is no file \`${entry}\``, 'Correct its `entry`, or build the application first.');
  const commands = steps instanceof HarnessError ? [] : commandsOf(steps);
  const found = commands.at(-1);
  if (found === undefined && program.args === undefined && words[0]?.startsWith('-') === true) {
    throw refusal('its command has only the arguments of an unknown entry point', 'Give them as `args` in `programs`.');
  }
  const run = {
    args: program.args ?? found?.args ?? [],
    nodeOptions: found?.nodeOptions ?? [],
    env: { ...(found?.env ?? place.env), ...program.environment },
  };
  const substitutions =
    words.length === 0 || commands.length === 1
      ? []
      : [`its \`entry\` ran in place of the command \`${words.join(' ')}\``];
  const inImage = resolve(settings.workingFolder, relative(settings.root, entry));
  if (program.workingFolder === undefined && settings.root !== '/' && imageOf(settings).sourceOf(inImage) === entry) {
    return { settings, substitutions, steps: [{ run: { ...run, entry: inImage } }] };
  }
  const root = program.workingFolder === undefined ? packageFolderOf(entry) : String(program.workingFolder);
  return { settings: onHost(settings, root), substitutions, steps: [{ run: { ...run, entry } }] };
}

/** `root` takes the place of the working directory, so what is mounted inside that shows there too. */
function onHost(
  { workingFolder, mounts = {}, folders = [], readOnly = [] }: Start['settings'],
  root: string,
): Plan['settings'] {
  const isInside = ([point]: readonly [string, string]): boolean =>
    workingFolder !== '/' && point !== workingFolder && isWithin(point, workingFolder);
  const moved = Object.entries(mounts)
    .filter(isInside)
    .map(([point, source]) => [join(root, relative(workingFolder, point)), source]);
  return { root, mounts: { ...mounts, ...Object.fromEntries(moved) }, folders, readOnly };
}

const packageFolderOf = (entry: string): string =>
  ancestorsOf(entry).find((folder) => isHostFile(join(folder, 'package.json'))) ?? dirname(entry);
