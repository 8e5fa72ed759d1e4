/** Finds the Node.js program in a container's command, through shells, launchers and the scripts of `package.json`. */
import { posix } from 'node:path';
import { splitWords } from '../../core/util/shell.ts';
import { assignmentOf, expand } from '../../system/dockerfile.ts';

export interface NodeCommand {
  /** As the command spells it. */
  readonly file: string;
  readonly args: readonly string[];
  /** The flags before the file. */
  readonly nodeOptions: readonly string[];
  /** The container's variables, and those that the command sets. */
  readonly environment: Readonly<Record<string, string>>;
}

type Variables = NodeCommand['environment'];

/** These only start the rest of the command. */
const launchers = ['exec', 'env', 'cross-env', 'npx', 'tini', 'dumb-init', 'docker-entrypoint.sh', '--'];
const packageManagers = ['npm', 'yarn', 'pnpm'];
const runtimes = ['node', 'tsx', 'ts-node'];
/** The flags of `node` whose value may be the next word. */
const flagsWithValue = ['-r', '--require', '--import', '--loader', '-C', '--conditions', '--env-file'];
/** A script may call another one. */
const maxDepth = 5;

/**
 * @param scripts reads the scripts of the `package.json` in the working directory
 * @returns the program, or else why there is none, as the end of a sentence
 */
export function nodeCommandOf(
  words: readonly string[],
  environment: Variables,
  scripts: () => Readonly<Record<string, string>>,
  depth = 0,
): NodeCommand | string {
  const [first, ...rest] = words;
  if (first === undefined) return 'it has no command';
  const program = posix.basename(first);
  const inShell = (line: string, args: readonly string[]): NodeCommand | string => {
    if (/[;&|<>`\n]|\$\(/.test(line) || depth >= maxDepth) return `its command \`${line}\` needs a shell`;
    const split = splitWords(expand(line, environment), 'The command');
    return nodeCommandOf([...split, ...args], environment, scripts, depth + 1);
  };
  const [name, value] = assignmentOf(first);
  if (value !== undefined && /^\w+$/.test(name)) {
    return nodeCommandOf(rest, { ...environment, [name]: value }, scripts, depth);
  }
  if (launchers.includes(program)) return nodeCommandOf(rest, environment, scripts, depth);
  if (['sh', 'bash'].includes(program) && rest[0] === '-c') return inShell(rest[1] ?? '', []);
  if (packageManagers.includes(program)) {
    const [script = '', ...args] = rest.filter((word, index) => word !== '--' && !(word === 'run' && index === 0));
    const all = scripts();
    const hook = [`pre${script}`, `post${script}`].find((other) => Object.hasOwn(all, other));
    if (hook !== undefined) return `its command \`${words.join(' ')}\` also runs the script \`${hook}\``;
    if (Object.hasOwn(all, script)) return inShell(all[script] as string, args);
    return `the script of its command \`${words.join(' ')}\` is not in a package.json on this machine`;
  }
  if (!runtimes.includes(program)) return `its command \`${words.join(' ')}\` does not start Node.js`;
  const at = rest.findIndex((word, index) => !word.startsWith('-') && !flagsWithValue.includes(rest[index - 1] ?? ''));
  const [file, ...args] = at < 0 ? [] : rest.slice(at);
  if (file === undefined) return `its command \`${words.join(' ')}\` names no file`;
  // The simulator never checks types.
  const nodeOptions = rest.slice(0, at).filter((flag) => flag !== '--transpile-only');
  return { file, args, nodeOptions, environment };
}
