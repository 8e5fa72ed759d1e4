/** Builds the image of a server and installs its drivers. Both are kept for the next run. */
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { connectEngine } from '#harness/worlds/docker/engine/engine';
import { targetImage } from '#harness/worlds/docker/images/images';
import { program } from '#test/testing/program';
import { type Server, servers } from './servers.ts';

/** Gets each line of the output, and a function that interrupts the command. */
type MarkListener = (line: string, stop: () => void) => Promise<void>;

export interface Prepared extends Server {
  /** The test that searches it. */
  readonly pattern: string;
  /** Runs a command of pitchpole on the server. `folder` gets its runs, and its output as `output.log`. */
  pitchpole(words: readonly string[], onMark?: MarkListener): Promise<{ code: number; out: string; folder: string }>;
}

export async function prepare(name: string): Promise<Prepared> {
  const server = servers[name] as Server;
  const root = resolve('.pitchpole/bench/servers', name);
  mkdirSync(root, { recursive: true });
  const { builtIn, image, drivers } = server;
  const built = image && (await targetImage({ name: 'server', ...image }, { engine: connectEngine() }));
  if (drivers !== undefined)
    await execa('npm', ['install', '--ignore-scripts', '--no-audit', '--no-fund', '--prefix', root, ...drivers]);
  const config = fileURLToPath(new URL(`./${name}/pitchpole.config.ts`, import.meta.url));
  const [system = 'service', ...flags] = builtIn ?? [undefined, '--config', config];
  const env = { IMAGE: built ?? '', DRIVERS: root, NO_COLOR: '1' };
  return {
    ...server,
    pattern: `${system}/generated`,
    async pitchpole(words, onMark) {
      const folder = mkdtempSync(join(root, 'run-'));
      const command = [program, ...words, ...flags, '--out', folder];
      const child = execa(process.execPath, command, {
        cwd: root,
        env: { ...env, MARKS: onMark ? '1' : '' },
        reject: false,
        all: true,
      });
      if (onMark !== undefined) for await (const line of child) await onMark(line, () => child.kill('SIGINT'));
      const { exitCode = 70, stdout, all } = await child;
      writeFileSync(join(folder, 'output.log'), all);
      return { code: exitCode, out: stdout, folder };
    },
  };
}
