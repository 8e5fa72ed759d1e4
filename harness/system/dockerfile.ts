/** Reads from a Dockerfile what an image would run, and where its files come from. Nothing is built. */
import { readFileSync, statSync } from 'node:fs';
import { posix, resolve } from 'node:path';
import type { ImageBuild } from '../core/model/container.ts';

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

const emptyStage = { workingFolder: '/', environment: {}, copies: [], folders: [] };

/** The stage that `build` asks for, or undefined if there is no such Dockerfile or stage. */
export function readDockerfile(build: ImageBuild): Stage | undefined {
  const { context, target, args = {} } = build;
  const stages = new Map<string, Stage>();
  const declared: Record<string, string> = {};
  let stage: Stage | undefined;
  let count = 0;
  for (const [keyword, text] of instructionsOf(textOf(build))) {
    const words = (): string[] => wordsOf(text, { PATH: defaultPath, ...declared, ...stage?.environment });
    if (keyword === 'ARG') {
      for (const [name, value] of words().map(assignmentOf))
        declared[name] = args[name] ?? value ?? declared[name] ?? '';
    } else if (keyword === 'FROM') {
      const [base = '', , name] = words().filter((word) => !word.startsWith('--'));
      const parent = stages.get(base.toLowerCase()) ?? { base, ...emptyStage };
      stage = {
        ...parent,
        environment: { ...parent.environment },
        copies: [...parent.copies],
        folders: [...parent.folders],
      };
      stages.set(String(count++), stage);
      if (name !== undefined) stages.set(name.toLowerCase(), stage);
    } else if (stage === undefined) return undefined;
    else if (keyword === 'WORKDIR') {
      stage.workingFolder = posix.resolve(stage.workingFolder, words().join(' '));
      stage.folders.push(stage.workingFolder);
    } else if (keyword === 'RUN') {
      if (stage.creates !== 'anything')
        stage.creates = text.split(/&&|;/).every(onlyInstalls) ? 'packages' : 'anything';
      stage.folders.push(...foldersMadeBy(expand(text, { ...declared, ...stage.environment }), stage));
    } else if (keyword === 'VOLUME') stage.folders.push(...words());
    else if (keyword === 'ENV') Object.assign(stage.environment, variablesOf(words()));
    else if (keyword === 'CMD') stage.command = commandOf(text);
    else if (keyword === 'ENTRYPOINT') stage.entrypoint = commandOf(text);
    else if (keyword === 'USER') stage.user = words().join('');
    else if (keyword === 'STOPSIGNAL') stage.stopSignal = words().join('');
    else if (keyword === 'COPY' || keyword === 'ADD') stage.copies.push(...copiesOf(words(), stage, stages, context));
  }
  return target === undefined ? stage : stages.get(target.toLowerCase());
}

/** The images that any stage starts from or takes files from, and the one that the `syntax` directive names. */
export function baseImagesOf(build: ImageBuild): string[] {
  const dockerfile = textOf(build);
  const images = /^#\s*syntax\s*=\s*(\S+)/i.exec(dockerfile)?.slice(1) ?? [];
  const stages = ['scratch'];
  const declared: Record<string, string> = {};
  for (const [keyword, text] of instructionsOf(dockerfile)) {
    const words = expand(text, { ...declared, ...build.args })
      .replace(/["']/g, '')
      .split(/\s+/);
    const operands = words.slice(words.findIndex((word) => !word.startsWith('--')));
    const origins = words.slice(0, -operands.length).flatMap((flag) => /\bfrom=([^,]+)/.exec(flag)?.[1] ?? []);
    const used = keyword === 'FROM' ? operands.slice(0, 1) : origins;
    images.push(...used.filter((name) => !/^\d*$/.test(name) && !stages.includes(name.toLowerCase())));
    if (keyword === 'FROM') stages.push(operands[2]?.toLowerCase() ?? '');
    if (keyword === 'ARG') for (const [name, value = ''] of words.map(assignmentOf)) declared[name] ||= value;
  }
  return [...new Set(images)];
}

function textOf({ context, dockerfile = 'Dockerfile', inline }: ImageBuild): string {
  const file = resolve(context, dockerfile);
  return inline ?? (isFile(file) ? readFileSync(file, 'utf8') : '');
}

function instructionsOf(dockerfile: string): (readonly [keyword: string, text: string])[] {
  const lines = dockerfile
    .replace(/\r/g, '')
    .replace(/^\s*#.*\n/gm, '')
    // The lines of a here-document are not instructions.
    .replace(/<<-?["']?(\w+)["']?(.*)\n[\s\S]*?^\s*\1$/gm, '$2')
    .replace(/\\[ \t]*\n/g, '')
    .split('\n');
  return lines.flatMap((line) => {
    const [, keyword, text = ''] = /^\s*([a-z]+)\s+(.*)$/i.exec(line) ?? [];
    return keyword === undefined ? [] : [[keyword.toUpperCase(), text.trim()] as const];
  });
}

/** Replaces `$NAME`, `${NAME}` and `${NAME:-default}`. */
const expand = (text: string, variables: Readonly<Record<string, string>>): string =>
  text.replace(/(?<!\\)\$(?:(\w+)|\{(\w+)(?::?-([^}]*))?\})/g, (_, bare?: string, braced?: string, fallback = '') => {
    return variables[bare ?? braced ?? ''] || fallback;
  });

/** The words of an instruction, which may end in a JSON list. Unlike in a shell, the value of a variable stays one word. */
function wordsOf(text: string, variables: Readonly<Record<string, string>>): string[] {
  const [, flags = '', rest = ''] = /^((?:--\S+\s+)*)(.*)$/.exec(text) ?? [];
  const unquoted = (part: string): string => {
    if (part.startsWith("'")) return part.slice(1, -1);
    const [inner, escaped] = part.startsWith('"') ? [part.slice(1, -1), /\\(["$\\])/] : [part, /\\(.)/];
    return inner
      .split(escaped)
      .map((piece, index) => (index % 2 === 0 ? expand(piece, variables) : piece))
      .join('');
  };
  const split = (words: string): string[] =>
    (words.match(new RegExp(`(?:${wordPart.source})+`, 'g')) ?? []).map((word) => word.replace(wordPart, unquoted));
  return [...split(flags), ...(listOf(rest)?.map((word) => expand(word, variables)) ?? split(rest))];
}

const wordPart = /'[^']*'|"(?:[^"\\]|\\.)*"|(?:\$\{[^}]*\}|[^\s'"\\]|\\.)+/g;

function listOf(text: string): string[] | undefined {
  try {
    const list: unknown = JSON.parse(text);
    return Array.isArray(list) ? list.map(String) : undefined;
  } catch {
    return undefined;
  }
}

const commandOf = (text: string): string[] => listOf(text) ?? ['sh', '-c', text];

export function assignmentOf(word: string): readonly [name: string, value: string | undefined] {
  const at = word.indexOf('=');
  return at < 0 ? [word, undefined] : [word.slice(0, at), word.slice(at + 1)];
}

/** `ENV A=1 B=2`, or the older `ENV A 1`. */
function variablesOf(words: readonly string[]): Record<string, string> {
  const [first = '', ...rest] = words;
  if (!first.includes('=')) return { [first]: rest.join(' ') };
  return Object.fromEntries(words.map(assignmentOf).map(([name, value = '']) => [name, value]));
}

function copiesOf(words: readonly string[], stage: Stage, stages: ReadonlyMap<string, Stage>, context: string): Copy[] {
  const from = words.find((word) => word.startsWith('--from='))?.slice('--from='.length);
  const origin = from === undefined ? context : stages.get(from.toLowerCase());
  const sources = words.filter((word) => !word.startsWith('--'));
  const written = sources.pop() ?? '';
  const destination = posix.resolve(stage.workingFolder, written);
  const isIntoFolder = sources.length > 1 || /(^|\/)\.{0,2}$/.test(written) || stage.folders.includes(destination);
  // The files of another image are not on this machine.
  if (origin === undefined || origin === stage) return [];
  return sources.map((source) => ({ origin, source, destination, isIntoFolder }));
}

const onlyInstalls = (command: string): boolean =>
  /^\s*(?:--\S+\s+)*(?:(?:npm|pnpm|yarn) (?:ci|i|install|prune|cache)|yarn\s*$|corepack|apk|apt-get|mkdir|chown|chmod|add(?:user|group))\b/.test(
    command,
  );

const foldersMadeBy = (script: string, { workingFolder }: Stage): string[] =>
  [...script.matchAll(/(?:^|[;&]\s*)mkdir ([^;&|]*)/g)]
    .flatMap(([, operands = '']) => operands.trim().split(/\s+/))
    .filter((word) => /^[\w./][\w./-]*$/.test(word) && !/^\d+$/.test(word))
    .map((word) => posix.resolve(workingFolder, word));

export function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
