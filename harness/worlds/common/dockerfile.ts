/** Reads from a Dockerfile what an image would run, and where its files come from. Nothing is built. */
import { readFileSync, statSync } from 'node:fs';
import { posix, resolve } from 'node:path';
import type { ImageBuild } from '../../core/model/stack/container.ts';
import { assignmentOf, type Instruction, jsonListOf, parseDockerfile } from './dockerfile-syntax.ts';
import { expand, type WordContext, wordsOf } from './dockerfile-words.ts';

export interface BuildStage {
  /** The image that the chain of stages starts from. */
  readonly base: string;
  workingFolder: string;
  environment: Record<string, string>;
  entrypoint?: readonly string[];
  command?: readonly string[];
  stopSignal?: string;
  readonly copies: Copy[];
  /** The folders of `WORKDIR`, `VOLUME` and `RUN mkdir`. */
  readonly folders: string[];
  /** What its `RUN` instructions may have added. */
  creates?: 'packages' | 'anything';
  user?: string;
  /** What starts a command that is not written as a list. */
  shell?: readonly string[];
  /** The forms that were not evaluated and may change the application, such as `COPY --parents`. */
  readonly unsupported: string[];
  /** The instructions that fetch files from elsewhere to a place outside the working folder, usually tools. */
  readonly skipped: string[];
}

export interface Copy {
  /** An earlier stage, or the build context on this machine. */
  readonly origin: BuildStage | string;
  /** May contain wildcards. */
  readonly source: string;
  readonly destination: string;
  /** The instruction itself says that the destination is a folder. */
  readonly isIntoFolder: boolean;
}

/** That of Docker, and of the official Node.js images. */
export const defaultPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** The stage that `build` asks for, or undefined if there is no such Dockerfile or stage. */
export function readDockerfile(build: ImageBuild): BuildStage | undefined {
  const file = evaluate(build);
  return (build.target === undefined ? file.scopes.at(-1) : findScope(file, build.target))?.stage;
}

/** The images that any stage starts from or takes files from, and the one that the `syntax` directive names. */
export const baseImagesOf = (build: ImageBuild): string[] => [...evaluate(build).images];

/** What the instructions so far have defined. */
interface Dockerfile {
  readonly build: ImageBuild;
  /** Those before the first `FROM`. */
  readonly globalArgs: Record<string, string>;
  readonly scopes: Scope[];
  readonly images: Set<string>;
  /** For what stands outside the stages. */
  readonly context: WordContext;
  readonly unsupported: string[];
}

/** A stage, with what exists only during the build. */
interface Scope {
  readonly stage: BuildStage;
  /** In lower case. */
  readonly name: string | undefined;
  readonly args: Record<string, string>;
  /** Those of its own instructions so far. */
  readonly keywords: Set<string>;
}

/** Goes through the instructions: first the global `ARG`s, then each `FROM` with the rest of its stage. */
function evaluate(build: ImageBuild): Dockerfile {
  const { syntaxImage, escapeSign, instructions } = parseDockerfile(textOf(build));
  const globalArgs = platformArgsOf(build);
  const context: WordContext = { variables: globalArgs, escapeSign, refuse: (form) => file.unsupported.push(form) };
  const file: Dockerfile = { build, globalArgs, context, scopes: [], images: new Set(), unsupported: [] };
  noteImage(file, syntaxImage);
  for (const instruction of instructions) {
    const { keyword, operands } = instruction;
    const scope = file.scopes.at(-1);
    if (keyword === 'FROM') startStage(file, wordsOf(operands, context));
    else if (scope !== undefined) applyToStage(file, scope, instruction);
    else if (keyword === 'ARG') declareArgs(file, globalArgs, wordsOf(operands, context));
    else break; // Docker refuses a file with any other instruction before the first `FROM`.
  }
  return file;
}

/** `FROM node:22 AS build` starts an empty stage, and `FROM build` starts with a copy of that stage. */
function startStage(file: Dockerfile, [base = '', _as, name]: readonly string[]): void {
  noteImage(file, base);
  const parent = findScope(file, base);
  const stage: BuildStage = parent
    ? structuredClone(parent.stage)
    : { base, workingFolder: '/', environment: {}, copies: [], folders: [], unsupported: [], skipped: [] };
  stage.unsupported.push(...file.unsupported);
  if (parent?.keywords.has('ONBUILD')) stage.unsupported.push('ONBUILD');
  file.scopes.push({ stage, name: name?.toLowerCase(), args: { ...parent?.args }, keywords: new Set() });
}

/** `ARG PORT=80` has a default, and a bare `ARG PORT` takes the global value. The build's own value overrides both. */
function declareArgs({ build, globalArgs }: Dockerfile, args: Record<string, string>, words: readonly string[]): void {
  for (const [name, fallback] of words.map(assignmentOf)) {
    const value = build.args?.[name] ?? fallback ?? globalArgs[name];
    if (value !== undefined) args[name] = value;
  }
}

/** These change nothing that a `BuildStage` holds. */
const withoutEffect = ['EXPOSE', 'HEALTHCHECK', 'LABEL', 'MAINTAINER', 'ONBUILD'];

function applyToStage(file: Dockerfile, scope: Scope, instruction: Instruction): void {
  const { keyword, flags } = instruction;
  const variables = { PATH: defaultPath, ...scope.args, ...scope.stage.environment };
  const context: WordContext = { ...file.context, variables, refuse: (form) => scope.stage.unsupported.push(form) };
  const flagWords = wordsOf(flags, { ...context, variables: { ...file.globalArgs, ...variables } });
  const origins = flagWords.flatMap((flag) => originIn(flag) ?? []);
  for (const origin of origins) noteImage(file, origin);
  const handler = handlers[keyword];
  if (handler !== undefined) handler({ ...scope, ...instruction, file, context, from: origins[0] });
  else if (!withoutEffect.includes(keyword)) context.refuse(keyword);
  scope.keywords.add(keyword);
}

/** An instruction in its stage. */
interface StageInstruction extends Scope, Instruction {
  readonly file: Dockerfile;
  readonly context: WordContext;
  /** The value of `--from`. */
  readonly from: string | undefined;
}

const handlers: Readonly<Record<string, (step: StageInstruction) => void>> = {
  ADD: copy,
  ARG: ({ file, args, operands, context }) => declareArgs(file, args, wordsOf(operands, context)),
  CMD({ stage, operands }) {
    stage.command = commandOf(operands, stage);
  },
  COPY: copy,
  ENTRYPOINT({ stage, operands, keywords }) {
    stage.entrypoint = commandOf(operands, stage);
    // An inherited command was meant for another entry point.
    if (!keywords.has('CMD')) stage.command = [];
  },
  ENV: setEnvironment,
  RUN: run,
  SHELL({ stage, operands }) {
    stage.shell = commandOf(operands, stage);
  },
  STOPSIGNAL({ stage, operands, context }) {
    stage.stopSignal = expand(operands, context);
  },
  USER({ stage, operands, context }) {
    stage.user = expand(operands, context);
  },
  VOLUME: ({ stage, operands, context }) => stage.folders.push(...wordsOf(operands, context)),
  WORKDIR: changeFolder,
};

/** `["node", "api.js"]` runs as it is, and `node api.js` runs in a shell. */
const commandOf = (text: string, { shell = ['sh', '-c'] }: BuildStage): string[] =>
  jsonListOf(text) ?? [...shell, text];

/** `WORKDIR api` after `WORKDIR /app` creates and enters `/app/api`. */
function changeFolder({ stage, operands, context }: StageInstruction): void {
  stage.workingFolder = posix.resolve(stage.workingFolder, expand(operands, context));
  stage.folders.push(stage.workingFolder);
}

/** `ENV A=1 B=2`, or the older `ENV A 1`. */
function setEnvironment({ stage, operands, context }: StageInstruction): void {
  const isOlder = /^[^\s=]+\s/.test(operands);
  const assignments = isOlder ? [expand(operands.replace(/\s+/, '='), context)] : wordsOf(operands, context);
  for (const [name, value = ''] of assignments.map(assignmentOf)) stage.environment[name] = value;
}

/** `dist/`, `.` or `../..` */
const writtenAsFolder = /(^|\/)\.{0,2}$/;
/** Any other flag may change which files are copied, or to where. */
const knownCopyFlag = /^--(from|chown|chmod|link|checksum|keep-git-dir)$/;
/** `ADD` unpacks these. */
const archive = /\.(tar(\.\w+)?|tgz|tbz2?|txz)$/;
const remoteSource = /^(\w+:\/\/|git@)/;

/** `COPY a.js b.js lib/` takes files from the build context, and `COPY --from=build /out .` from an earlier stage. */
function copy({ file, stage, keyword, flags, operands, context, from }: StageInstruction): void {
  for (const [flag] of wordsOf(flags, context).map(assignmentOf))
    if (!knownCopyFlag.test(flag)) context.refuse(`${keyword} ${flag}`);
  const origin = from === undefined ? file.build.context : findScope(file, from)?.stage;
  if (typeof origin === 'object') stage.unsupported.push(...origin.unsupported);
  const sources = wordsOf(operands, context);
  const written = sources.pop() ?? '';
  const destination = posix.resolve(stage.workingFolder, written);
  const isIntoFolder = sources.length > 1 || writtenAsFolder.test(written) || stage.folders.includes(destination);
  const notOnThisMachine = `${destination}/`.startsWith(`${stage.workingFolder}/`) ? stage.unsupported : stage.skipped;
  for (const source of sources) {
    if (origin === undefined || origin === stage) notOnThisMachine.push(`${keyword} --from=${from}`);
    // The address may have a token.
    else if (remoteSource.test(source)) notOnThisMachine.push(`${keyword} <URL>`);
    else if (source.startsWith('<<')) context.refuse(`${keyword} <<`);
    else if (keyword === 'ADD' && archive.test(source)) context.refuse(`ADD ${source}`);
    else stage.copies.push({ origin, source, destination, isIntoFolder });
  }
}

/** Commands that create none of the application's own files. */
const installCommands = [
  /^(npm|pnpm|yarn) (ci|i|install|prune|cache)\b/,
  /^yarn$/,
  /^(corepack|apk|apt-get)\b/,
  /^(mkdir|chown|chmod|adduser|addgroup)\b/,
];

const onlyInstalls = (command: string): boolean => installCommands.some((pattern) => pattern.test(command.trim()));

/** `RUN npm ci && mkdir logs` adds packages and a folder. `RUN npm run build` may add anything. */
function run({ stage, operands, context }: StageInstruction): void {
  if (operands.split(/&&|;/).every(onlyInstalls)) stage.creates ??= 'packages';
  else stage.creates = 'anything';
  // The script is not run, so it may have any form that a shell knows.
  for (const folder of foldersMadeBy(expand(operands, { ...context, refuse() {} })))
    stage.folders.push(posix.resolve(stage.workingFolder, folder));
}

const mkdirCommand = /(?:^|[;&]\s*)mkdir ([^;&|]*)/g;
/** Not an option, and nothing that a shell would change, such as `{a,b}`. */
const plainPath = /^[\w./][\w./-]*$/;
const digits = /^\d+$/;

/** `logs` and `/data` for `mkdir -p -m 700 logs /data`. */
const foldersMadeBy = (script: string): string[] =>
  [...script.matchAll(mkdirCommand)]
    .flatMap(([, operands = '']) => operands.trim().split(/\s+/))
    .filter((word) => plainPath.test(word) && !digits.test(word));

/** `build` for `--from=build`, and for `--mount=type=bind,from=build,target=/in`. */
const originIn = (flag: string): string | undefined => /\bfrom=([^,]*)/.exec(flag)?.[1];

/** Finds a stage by its name, or by its position as in `--from=0`. */
const findScope = ({ scopes }: Dockerfile, wanted: string): Scope | undefined =>
  digits.test(wanted) ? scopes[Number(wanted)] : scopes.findLast(({ name }) => name === wanted.toLowerCase());

/** Records that the build needs this image, unless the name is that of a stage or `scratch`. */
function noteImage(file: Dockerfile, name = ''): void {
  const isStage = digits.test(name) || findScope(file, name) !== undefined;
  if (name !== '' && name !== 'scratch' && !isStage) file.images.add(name);
}

/** Docker declares these itself, so `FROM base-$TARGETARCH` needs no `ARG`. */
const platformArg = /^(BUILD|TARGET)(PLATFORM|OS|ARCH|VARIANT)$/;

const platformArgsOf = ({ args = {} }: ImageBuild): Record<string, string> =>
  Object.fromEntries(Object.entries(args).filter(([name]) => platformArg.test(name)));

function textOf({ context, dockerfile = 'Dockerfile', inline }: ImageBuild): string {
  const file = resolve(context, dockerfile);
  return inline ?? (isFile(file) ? readFileSync(file, 'utf8') : '');
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
