/** Runs the built CLI as a child process. */
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

export const root = fileURLToPath(new URL('../..', import.meta.url));
export const program = fileURLToPath(new URL('../../dist/cli/main.js', import.meta.url));

/** Fixes the seed so that failures are reproducible. `--seed` takes precedence. */
export const sameSeed = { PITCHPOLE_SEED: '1' } as const;

export interface Ended {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

export interface Started {
  readonly child: ChildProcess;
  readonly ended: Promise<Ended>;
  /** Resolves when the text appears on stdout or stderr. Rejects if the program exits first. */
  waitForOutput(text: string): Promise<void>;
}

/** Starts `pitchpole …words` in `folder`, without inheriting CI, colour and PITCHPOLE_ variables, except `PITCHPOLE_OFFLINE`. */
export function start(
  words: readonly string[],
  folder: string,
  variables: Record<string, string> = {},
  input: 'ignore' | 'pipe' = 'ignore',
): Started {
  if (!existsSync(program)) throw new Error('dist is missing. Run `npm run build` first.');
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^(PITCHPOLE_(?!OFFLINE$)|GITHUB_|NO_COLOR|FORCE_COLOR|CI$)/.test(name),
  );
  const child = spawn(process.execPath, [program, ...words], {
    cwd: folder,
    env: { ...Object.fromEntries(inherited), ...sameSeed, ...variables },
    stdio: [input, 'pipe', 'pipe'],
  });
  let out = '';
  let err = '';
  const listeners = new Set<() => void>();
  const notify = (): void => {
    for (const listener of listeners) listener();
  };
  child.stdout?.setEncoding('utf8').on('data', (text: string) => {
    out += text;
    notify();
  });
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    err += text;
    notify();
  });
  const ended = new Promise<Ended>((resolve, reject) => {
    child.on('error', reject);
    child.on('close', (code) => resolve({ code, out, err }));
  });
  return {
    child,
    ended,
    waitForOutput: (text) =>
      new Promise((resolve, reject) => {
        const listen = (): void => {
          if (!out.includes(text) && !err.includes(text)) return;
          listeners.delete(listen);
          resolve();
        };
        listeners.add(listen);
        void ended.then(() => reject(new Error(`the program exited without printing "${text}":\n${out}\n${err}`)));
        listen();
      }),
  };
}

export const run = (words: readonly string[], folder: string, variables: Record<string, string> = {}): Promise<Ended> =>
  start(words, folder, variables).ended;
