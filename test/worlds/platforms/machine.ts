/** A user's machine: Node.js 26, the packed package installed in a project, an account that is not root, and an engine. */
import { chmodSync, chownSync, mkdirSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import Docker from 'dockerode';
import { execa } from 'execa';
import { afterAll, beforeAll, expect } from 'vitest';
import type { Diagnosis } from '#harness/worlds/docker/doctor';
import { pull } from '#harness/worlds/docker/images/pull';
import { root } from '../../testing/program.ts';
import { type EngineParts, startDocker } from './engines.ts';
import { openSandbox, type Sandbox } from './sandbox.ts';
import { createScratch, type Scratch } from './scratch.ts';

export interface Machine {
  /** The user's home folder. It holds the tarball, and `project`, in which it is installed. */
  home(): string;
  /** The path from this process to the engine's socket. */
  socket(): string;
  /** Runs a command line as the user, checks its exit code, and returns its output. */
  shell(line: string, options?: ShellOptions): Promise<{ stdout: string; stderr: string }>;
  /** Runs `pitchpole doctor`, which must pass, and returns its findings about the engine by name. */
  doctor(options?: ShellOptions): Promise<Record<string, Diagnosis>>;
}

export interface ShellOptions {
  /** Relative to the home folder. Default: `project`. */
  readonly folder?: string;
  readonly exitCode?: number;
  readonly env?: Readonly<Record<string, string>>;
  /** Words to put before the command. They run as root. */
  readonly prefix?: readonly string[];
}

/** The user and group ID of `nobody`. */
export const userId = 65_534;
const nodeVersion = 26;
const setUpLimitMs = 1_200_000;

/**
 * Sets up a machine for the tests of this file. Needs root.
 * @param startEngine Default: the host's engine if it has a registry, and otherwise the newest Docker Engine.
 */
export function useMachine(
  startEngine?: (parts: EngineParts) => Promise<void>,
  packages: readonly string[] = [],
): Machine {
  let scratch: Scratch;
  let sandbox: Sandbox | undefined;
  let node: string;
  const home = (): string => join(scratch.folder, 'home');
  const socket = (): string => sandbox?.socket ?? hostSocket;

  beforeAll(async () => {
    scratch = createScratch();
    [node] = await Promise.all([installNode(scratch.folder), installPackage(home())]);
    if (startEngine === undefined && (await hostHasRegistry())) return;
    sandbox = await openSandbox(scratch.folder);
    await (startEngine ?? startDocker)({ scratch, sandbox, node, packages });
    chownSync(sandbox.socket, 0, userId);
    chmodSync(sandbox.socket, 0o660);
  }, setUpLimitMs);

  afterAll(() => {
    sandbox?.close();
    return scratch.remove();
  });

  const shell: Machine['shell'] = async (line, { folder = 'project', exitCode = 0, env, prefix = [] } = {}) => {
    const asUser = ['setpriv', `--reuid=${userId}`, `--regid=${userId}`, `--groups=${statSync(socket()).gid}`];
    const command = [
      ...(sandbox?.enter ?? []),
      ...prefix,
      ...asUser,
      'env',
      '-C',
      join(home(), folder),
      'sh',
      '-c',
      line,
    ];
    const result = await execa('env', command, {
      env: {
        HOME: home(),
        TMPDIR: home(),
        PATH: `${dirname(node)}:${process.env.PATH}`,
        CI: '1',
        NO_COLOR: '1',
        ...env,
      },
      extendEnv: false,
      stdin: 'ignore',
      reject: false,
    });
    expect(result.exitCode, `${line}\n${result.stdout}\n${result.stderr}`).toBe(exitCode);
    return result;
  };

  return {
    home,
    socket,
    shell,
    async doctor(options) {
      const { findings } = JSON.parse((await shell('npx pitchpole doctor --json', options)).stdout) as {
        findings: Diagnosis[];
      };
      const ofEngine = findings.filter(({ world = 'docker' }) => world === 'docker');
      return Object.fromEntries(ofEngine.map((finding) => [finding.name, finding]));
    },
  };
}

/** Returns the path of the binary. */
export async function installNode(folder: string, arch: string = process.arch): Promise<string> {
  const name = `node-linux-${arch}`;
  const prefix = join(folder, name);
  // Without --force, npm refuses a package for another architecture.
  await execa('npm', [
    'install',
    '--force',
    '--prefix',
    prefix,
    '--ignore-scripts',
    '--no-audit',
    `${name}@${nodeVersion}`,
  ]);
  return join(prefix, 'node_modules', name, 'bin/node');
}

/** Also fills the user's npm cache, so that the user can install the tarball again without a network. */
export async function installPackage(home: string): Promise<void> {
  mkdirSync(home, { recursive: true });
  const { stdout: tarball } = await execa('npm', ['pack', '--ignore-scripts', '--pack-destination', home], {
    cwd: root,
  });
  const flags = ['--prefix', join(home, 'project'), '--cache', join(home, '.npm'), '--ignore-scripts', '--no-audit'];
  await execa('npm', ['install', ...flags, join(home, tarball)]);
  const { origin, pathname } = new URL((await execa('npm', ['config', 'get', 'registry'])).stdout);
  writeFileSync(
    join(home, '.npmrc'),
    `registry=${origin}${pathname}\noffline=true\naudit=false\nupdate-notifier=false\n`,
  );
  await execa('chown', ['-R', `${userId}:${userId}`, home]);
}

const hostSocket = '/var/run/docker.sock';

const hostHasRegistry = (): Promise<boolean> =>
  pull(`node:${nodeVersion}-bookworm-slim`, { engine: new Docker({ socketPath: hostSocket }) }).then(
    (failure) => failure === undefined,
    () => false,
  );
