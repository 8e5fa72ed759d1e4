/** Builds the image of a server and installs its drivers. Both are kept for the next run. */
import type { ChildProcess } from 'node:child_process';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { execa } from 'execa';
import { connectEngine } from '#harness/worlds/docker/engine/engine';
import { targetImage } from '#harness/worlds/docker/images/images';
import { root as ownCheckout } from '#test/testing/program';
import { type Server, servers } from './servers.ts';

export interface Prepared extends Server {
  /** The test that searches it. */
  readonly pattern: string;
  /** A folder for its files. */
  readonly root: string;
  /** Runs a command of pitchpole on the server. `folder` gets its runs, and its output as `output.log`. */
  pitchpole(words: readonly string[], options?: CommandOptions): Promise<{ code: number; out: string; folder: string }>;
}

interface CommandOptions {
  /** A folder with another built pitchpole. Default: this one. */
  readonly checkout?: string;
  readonly nodeFlags?: readonly string[];
  /** Is awaited along with the command. */
  watch?(child: ChildProcess, folder: string): Promise<void>;
}

export async function prepare(name: string): Promise<Prepared> {
  const server = servers[name] as Server;
  const root = resolve('.pitchpole/bench/servers', name);
  mkdirSync(root, { recursive: true });
  const { builtIn, image, drivers } = server;
  const built = image && (await targetImage({ name: 'server', ...image }, { engine: connectEngine() }));
  if (drivers !== undefined)
    await execa('npm', ['install', '--ignore-scripts', '--no-audit', '--no-fund', '--prefix', root, ...drivers]);
  const [system = 'service', ...flags] = builtIn ?? [];
  const env = { IMAGE: built ?? '', DRIVERS: root, NO_COLOR: '1' };
  return {
    ...server,
    pattern: `${system}/generated`,
    root,
    async pitchpole(words, { checkout = ownCheckout, nodeFlags = [], watch } = {}) {
      const folder = mkdtempSync(join(root, 'run-'));
      const config = builtIn
        ? []
        : ['--config', resolve(checkout, 'bench/published/servers', name, 'pitchpole.config.ts')];
      const command = [
        ...nodeFlags,
        resolve(checkout, 'dist/cli/main.js'),
        ...words,
        ...flags,
        ...config,
        '--out',
        folder,
      ];
      const child = execa(process.execPath, command, { cwd: root, env, reject: false, all: true });
      await watch?.(child.nodeChildProcess, folder);
      const { exitCode = 70, stdout, all } = await child;
      writeFileSync(join(folder, 'output.log'), all);
      return { code: exitCode, out: stdout, folder };
    },
  };
}
