/** Reads from a Dockerfile what an image would run, and where its files come from. Nothing is built. */
import { readFileSync, statSync } from 'node:fs';
import { posix, resolve } from 'node:path';
import type { ImageBuild } from '../core/model/container.ts';
import {
  assignmentOf,
  commandOf,
  expand,
  type Instruction,
  instructionsOf,
  syntaxImageOf,
  type Variables,
  wordsOf,
} from './dockerfile-syntax.ts';

export interface Stage {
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
}

export interface Copy {
  /** An earlier stage, or the build context on this machine. */
  readonly origin: Stage | string;
  /** May contain wildcards. */
  readonly source: string;
  readonly destination: string;
  /** The instruction itself says that the destination is a folder. */
  readonly isIntoFolder: boolean;
}

/** That of Docker, and of the official Node.js images. */
export const defaultPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** The stage that `build` asks for, or undefined if there is no such Dockerfile or stage. */
export function readDockerfile(build: ImageBuild): Stage | undefined {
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
}

/** A stage, with what exists only during the build. */
interface Scope {
  readonly stage: Stage;
  /** In lower case. */
  readonly name: string | undefined;
  readonly args: Record<string, string>;
}

/** Goes through the instructions: first the global `ARG`s, then each `FROM` with the rest of its stage. */
function evaluate(build: ImageBuild): Dockerfile {
  const text = textOf(build);
  const file: Dockerfile = { build, globalArgs: platformArgsOf(build), scopes: [], images: new Set() };
  noteImage(file, syntaxImageOf(text));
  for (const instruction of instructionsOf(text)) {
    const { keyword, operands } = instruction;
    const scope = file.scopes.at(-1);
    if (keyword === 'FROM') startStage(file, wordsOf(operands, file.globalArgs));
    else if (scope !== undefined) applyToStage(file, scope, instruction);
    else if (keyword === 'ARG') declareArgs(file, file.globalArgs, wordsOf(operands, file.globalArgs));
    else break; // Docker refuses a file with any other instruction before the first `FROM`.
  }
  return file;
}

/** `FROM node:22 AS build` starts an empty stage, and `FROM build` starts with a copy of that stage. */
function startStage(file: Dockerfile, [base = '', _as, name]: readonly string[]): void {
  noteImage(file, base);
  const parent = findScope(file, base);
  const start = parent?.stage ?? { base, workingFolder: '/', environment: {}, copies: [], folders: [] };
  file.scopes.push({
    stage: { ...start, environment: { ...start.environment }, copies: [...start.copies], folders: [...start.folders] },
    name: name?.toLowerCase(),
    args: { ...parent?.args },
  });
}

/** `ARG PORT=80` has a default, and a bare `ARG PORT` takes the global value. The build's own value overrides both. */
function declareArgs({ build, globalArgs }: Dockerfile, args: Record<string, string>, words: readonly string[]): void {
  for (const [name, fallback] of words.map(assignmentOf)) {
    const value = build.args?.[name] ?? fallback ?? globalArgs[name];
    if (value !== undefined) args[name] = value;
  }
}

function applyToStage(file: Dockerfile, scope: Scope, { keyword, flags, operands }: Instruction): void {
  const variables = { PATH: defaultPath, ...scope.args, ...scope.stage.environment };
  const origins = wordsOf(flags, { ...file.globalArgs, ...variables }).flatMap((flag) => originIn(flag) ?? []);
  for (const origin of origins) noteImage(file, origin);
  handlers[keyword]?.({ ...scope, file, operands, variables, words: wordsOf(operands, variables), from: origins[0] });
}

/** An instruction in its stage. */
interface Step extends Scope {
  readonly file: Dockerfile;
  /** As written. */
  readonly operands: string;
  readonly variables: Variables;
  /** The operands, without quotes and with the values of variables. */
  readonly words: readonly string[];
  /** The value of `--from`. */
  readonly from: string | undefined;
}

/** Other instructions, such as `EXPOSE` and `LABEL`, change nothing that a `Stage` holds. */
const handlers: Readonly<Record<string, (step: Step) => void>> = {
  ADD: copy,
  ARG: ({ file, args, words }) => declareArgs(file, args, words),
  CMD({ stage, operands }) {
    stage.command = commandOf(operands);
  },
  COPY: copy,
  ENTRYPOINT({ stage, operands }) {
    stage.entrypoint = commandOf(operands);
  },
  ENV: setEnvironment,
  RUN: run,
  STOPSIGNAL({ stage, words }) {
    stage.stopSignal = words.join('');
  },
  USER({ stage, words }) {
    stage.user = words.join('');
  },
  VOLUME: ({ stage, words }) => stage.folders.push(...words),
  WORKDIR: changeFolder,
};

/** `WORKDIR api` after `WORKDIR /app` creates and enters `/app/api`. */
function changeFolder({ stage, words }: Step): void {
  stage.workingFolder = posix.resolve(stage.workingFolder, words.join(' '));
  stage.folders.push(stage.workingFolder);
}

/** `ENV A=1 B=2`, or the older `ENV A 1`. */
function setEnvironment({ stage, words }: Step): void {
  const [first = '', ...rest] = words;
  const assignments = first.includes('=') ? words : [`${first}=${rest.join(' ')}`];
  for (const [name, value = ''] of assignments.map(assignmentOf)) stage.environment[name] = value;
}

/** `dist/`, `.` or `../..` */
const writtenAsFolder = /(^|\/)\.{0,2}$/;

/** `COPY a.js b.js lib/` takes files from the build context, and `COPY --from=build /out .` from an earlier stage. */
function copy({ file, stage, words, from }: Step): void {
  const origin = from === undefined ? file.build.context : findScope(file, from)?.stage;
  // The files of another image are not on this machine.
  if (origin === undefined || origin === stage) return;
  const sources = words.slice(0, -1);
  const written = words.at(-1) ?? '';
  const destination = posix.resolve(stage.workingFolder, written);
  const isIntoFolder = sources.length > 1 || writtenAsFolder.test(written) || stage.folders.includes(destination);
  stage.copies.push(...sources.map((source) => ({ origin, source, destination, isIntoFolder })));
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
function run({ stage, operands, variables }: Step): void {
  if (operands.split(/&&|;/).every(onlyInstalls)) stage.creates ??= 'packages';
  else stage.creates = 'anything';
  for (const folder of foldersMadeBy(expand(operands, variables)))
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
