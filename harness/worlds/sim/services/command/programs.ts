/** Finds the Node.js programs behind a container's command, through launchers, package managers and scripts. */
import { basename, dirname, join, resolve } from 'node:path';
import { defaultPath } from '#harness/worlds/common/dockerfile';
import { hostFileStartsWith } from '../../node/fs/host.ts';
import { packageManagers, stepsOfPackageManager } from './package-managers.ts';
import { type Interpreter, type Place, pathIn, type Steps } from './place.ts';
import { stepsOfScript, UnknownProgram } from './shell.ts';

/** These only start the rest of the command. */
const launchers = ['env', 'cross-env', 'tini', 'dumb-init'];
const shells = ['sh', 'ash', 'dash', 'bash'];
const runtimes = ['node', 'tsx', 'ts-node'];
/** The flags of `node` whose value may be the next word. */
const flagsWithValue = [
  '-r',
  '--require',
  '--import',
  '--loader',
  '--experimental-loader',
  '-C',
  '--conditions',
  '--env-file',
];
/** A script may call another one. */
const maxDepth = 10;

/** @throws UnknownProgram or HarnessError */
export const stepsOfCommand: Interpreter = (words, place) => {
  const [first = '', ...rest] = words;
  const program = basename(first);
  if (place.depth > maxDepth) throw new UnknownProgram('calls itself');
  if (runtimes.includes(program)) return stepsOfNode(rest, place);
  if (packageManagers.includes(program)) return stepsOfPackageManager(words, place, stepsOfCommand);
  if (shells.includes(program)) return stepsOfShell(rest, place);
  if (launchers.includes(program)) {
    const at = rest.findIndex((word) => !/^(?:--$|-[gsv]$|\w+=)/.test(word));
    const assigned = rest.slice(0, at).flatMap((word) => (word.includes('=') ? [word.split(/=(.*)/s, 2)] : []));
    return stepsOfCommand(rest.slice(at), { ...place, env: { ...place.env, ...Object.fromEntries(assigned) } });
  }
  const file = findExecutable(first, place);
  if (file === undefined)
    throw new UnknownProgram(`starts \`${first}\`, which is no Node.js program or script on this machine`);
  if (isCompiled(place.files.sourceOf(file)))
    throw new UnknownProgram(`starts \`${first}\`, which is a compiled program`);
  const text = place.files.readText(file);
  // pnpm installs a script in place of a link.
  const [, target] = (basename(dirname(file)) === '.bin' && /exec node +"\$basedir\/([^"]+)"/.exec(text)) || [];
  if (target !== undefined) return stepsOfNode([join(dirname(file), target), ...rest], place);
  const interpreter = /^#! *(.*)/
    .exec(text)?.[1]
    ?.split(/ +/)
    .filter((word) => word !== '-S') ?? ['sh'];
  return stepsOfCommand([...interpreter, file, ...rest], { ...place, depth: place.depth + 1 });
};

/** A server's binary can have hundreds of megabytes, so it must not be read as text. */
const isCompiled = (source: string | undefined): boolean =>
  source !== undefined && hostFileStartsWith(source, '\x7fELF');

export function findExecutable(name: string, { env, cwd, files }: Place): string | undefined {
  const folders = name.includes('/') ? [cwd] : (env.PATH ?? defaultPath).split(':');
  // The programs of this machine are not those of the image.
  const isInImage = (path: string): boolean =>
    files.isFile(path) && (files.sourceOf(path) !== path || !/^\/(?:usr|s?bin)\//.test(path));
  return folders.map((folder) => resolve(cwd, folder, name)).find(isInImage);
}

function stepsOfNode(words: readonly string[], { cwd, env }: Place): Steps {
  const at = words.findIndex(
    (word, index) => !word.startsWith('-') && !flagsWithValue.includes(words[index - 1] ?? ''),
  );
  const [entry, ...args] = at < 0 ? [] : words.slice(at);
  if (entry === undefined || words.slice(0, at).some((flag) => /^(?:-[ep]|--eval|--print)$/.test(flag))) {
    throw new UnknownProgram('names no file for Node.js');
  }
  // The simulator never checks types.
  const nodeOptions = words.slice(0, at).filter((flag) => flag !== '--transpile-only');
  return [{ run: { entry, args, nodeOptions, env, cwd } }];
}

function stepsOfShell(words: readonly string[], place: Place): Steps {
  const at = words.findIndex((word) => !word.startsWith('-'));
  const flags = words.slice(0, at).join('');
  const [operand, ...args] = at < 0 ? [] : words.slice(at);
  if (operand === undefined || /[^-cex]/.test(flags)) throw new UnknownProgram('needs a real shell');
  const exitsOnError = flags.includes('e');
  if (flags.includes('c'))
    return stepsOfScript({ text: operand, args: args.slice(1), exitsOnError }, place, stepsOfCommand);
  const file = pathIn(place, operand);
  if (!place.files.isFile(file))
    throw new UnknownProgram(`needs the script \`${file}\`, which was not found outside its image`);
  return stepsOfScript({ text: place.files.readText(file), file, args, exitsOnError }, place, stepsOfCommand);
}
