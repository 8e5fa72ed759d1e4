/** Turns the options of a Node.js program, including Node's own flags, into what is needed to start it. */
import { resolve } from 'node:path';
import { parseEnv } from 'node:util';
import { SimulationRefusal } from '#harness/core/util/errors';
import { type Image, type ImageOptions, imageOf } from './fs/image.ts';
import { isCompilerHook, isTracingHook } from './loader/hooks.ts';
import { filesOfImage, type ModuleFiles } from './loader/packages.ts';
import { findModule, type ResolverOptions } from './loader/resolve.ts';
import type { Thread } from './modules/worker-threads.ts';

/** One start of `node`. Its paths are those that the program sees. */
export interface NodeCommand {
  /** The file to run, relative to `cwd`: CommonJS, an ES module or TypeScript. */
  readonly entry: string;
  /** The arguments after the entry file. */
  readonly args?: readonly string[];
  /** The environment. Nothing is inherited from the real one. `NODE_OPTIONS`, `NODE_PATH` and `TZ` take effect. */
  readonly env?: Readonly<Record<string, string>>;
  /** Flags for `node` itself, such as `['-r', 'dotenv/config']`. */
  readonly nodeOptions?: readonly string[];
  /** Default: the working folder of the image. */
  readonly cwd?: string;
}

export interface NodeSettings extends ImageOptions {
  /** Packages to load in place of others, by name or by absolute path. For example `{ ioredis: 'ioredis-5.3.0' }`. */
  readonly aliases?: Readonly<Record<string, string>>;
  /** More packages whose native addons may run. */
  readonly addons?: readonly string[];
}

export type NodeProgramOptions = NodeCommand & NodeSettings;

export interface Launch extends Required<Pick<NodeProgramOptions, 'cwd' | 'env' | 'addons'>> {
  /** A path without links. Undefined for the clients' process. */
  readonly entry: string | undefined;
  /** What follows `node` in `process.argv`. It has the entry file as it was written. */
  readonly argv: readonly string[];
  readonly image: Image;
  readonly execArgv: readonly string[];
  readonly resolution: ResolverOptions;
  readonly flags: Flags;
  /** Set for a worker thread. */
  readonly thread?: Thread;
  /** Set for the clients' process: its drivers get simulated timers however they import them, and read files at once. */
  readonly runsClients?: boolean;
}

export interface Flags {
  readonly requires: string[];
  readonly imports: string[];
  readonly conditions: string[];
  readonly envFiles: { readonly path: string; readonly isOptional: boolean }[];
  /** `--loader` names the hooks of a tracing library. */
  hasTracingHooks: boolean;
  unhandledRejections: string;
  showsWarnings: boolean;
  showsDeprecations: boolean;
}

/** These concern memory, debugging, TLS, or features that the simulator always has. */
const harmlessFlags = new RegExp(
  `^--(?:${[
    'max-(?:old|semi)-space-size(?:-percentage)?|optimize-for-size|stack-size|stack-trace-limit',
    'enable-source-maps|inspect(?:-port)?|trace-(?:warnings|deprecation|uncaught|exit)|disable-warning',
    'report-[a-z-]+|heapsnapshot-[a-z-]+|use-(?:openssl|bundled|system)-ca|dns-result-order|no-addons',
    'experimental-(?:strip-types|transform-types|require-module|detect-module|specifier-resolution|json-modules)',
    'experimental-(?:fetch|websocket|eventsource|global-webcrypto|import-meta-resolve)',
  ].join('|')})$`,
);

export function prepareLaunch(options: Partial<NodeProgramOptions>): Launch {
  const { args = [], env = {}, nodeOptions = [], aliases = {}, addons = [] } = options;
  const image = imageOf(options);
  const files = filesOfImage(image);
  const { cwd = image.workingFolder } = options;
  const written = options.entry === undefined ? undefined : resolve(cwd, options.entry);
  const entry = written === undefined ? undefined : findEntry(files, written);
  const argv = written === undefined ? args : [written, ...args];
  const fullEnv = { ...readEnvFiles(files, parseFlags(nodeOptions), cwd), ...env };
  const flags = parseFlags([...splitWords(fullEnv.NODE_OPTIONS ?? ''), ...nodeOptions]);
  const searchPath = fullEnv.NODE_PATH?.split(':').map((path) => resolve(cwd, path)) ?? [];
  const resolution = { conditions: flags.conditions, aliases, searchPath };
  return { entry, image, cwd, argv, execArgv: nodeOptions, env: fullEnv, addons, resolution, flags };
}

function findEntry(files: ModuleFiles, path: string): string {
  const entry = findModule(files, path);
  if (entry !== undefined) return entry;
  const hint = 'Check the path, and build the project if the file is generated.';
  throw new SimulationRefusal(`The entry file ${path} does not exist.`, hint);
}

const splitWords = (text: string): string[] =>
  (text.match(/(?:"[^"]*"|\S)+/g) ?? []).map((word) => word.replaceAll('"', ''));

function parseFlags(words: readonly string[]): Flags {
  const flags: Flags = {
    requires: [],
    imports: [],
    conditions: [],
    envFiles: [],
    hasTracingHooks: false,
    unhandledRejections: 'throw',
    showsWarnings: true,
    showsDeprecations: true,
  };
  const rest = [...words];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const [written = '', inline] = word.split(/=(.*)/s);
    const name = written.replaceAll('_', '-');
    const value = (): string => inline ?? rest.shift() ?? refuseFlag(`The Node.js flag \`${name}\` needs a value.`);
    const preload = (list: string[]): void => void list.push(...[value()].filter((each) => !isCompilerHook(each)));
    if (name === '-r' || name === '--require') preload(flags.requires);
    else if (name === '--import') preload(flags.imports);
    else if (name === '-C' || name === '--conditions') flags.conditions.push(value());
    else if (name === '--env-file') flags.envFiles.push({ path: value(), isOptional: false });
    else if (name === '--env-file-if-exists') flags.envFiles.push({ path: value(), isOptional: true });
    else if (name === '--unhandled-rejections') flags.unhandledRejections = value();
    else if (name === '--no-warnings') flags.showsWarnings = false;
    else if (name === '--no-deprecation') flags.showsDeprecations = false;
    else if (/^--(?:experimental-)?loader$/.test(name)) {
      const hooks = value();
      if (isTracingHook(hooks)) flags.hasTracingHooks = true;
      else if (!isCompilerHook(hooks)) refuseFlag(`The import hooks \`${hooks}\` are not supported in the simulator.`);
    } else if (!harmlessFlags.test(name)) refuseFlag(`The Node.js flag \`${word}\` is not supported in the simulator.`);
  }
  return flags;
}

function refuseFlag(message: string): never {
  const hint = "Correct or remove it in the service's command or in NODE_OPTIONS, or run on containers.";
  throw new SimulationRefusal(message, hint);
}

function readEnvFiles(files: ModuleFiles, { envFiles }: Flags, cwd: string): Record<string, string> {
  const env: Record<string, string> = {};
  for (const { path, isOptional } of envFiles) {
    const file = resolve(cwd, path);
    if (files.isFile(file)) Object.assign(env, parseEnv(files.readText(file)));
    else if (!isOptional) {
      const hint = 'Create it, or use `--env-file-if-exists`.';
      throw new SimulationRefusal(`The file ${file} of \`--env-file\` does not exist.`, hint);
    }
  }
  return env;
}
