/**
 * Ensures that no process outlives its run, even if pitchpole gets SIGKILL. The watchdog is a small process in its own
 * session. When its standard input closes, it kills every process that carries the run's mark and removes the run's folder.
 *
 * The mark is an environment variable, so all descendants of a node inherit it, even those that leave its process group.
 * A list of IDs would depend on a live parent to maintain it. Without /proc (outside Linux), environments cannot be read,
 * so the watchdog falls back to the registered process groups.
 */
import { execa } from 'execa';

/** The environment variable that marks the processes of a run. */
export const markVariable = 'PITCHPOLE_PROCESS_RUN';

export interface Watchdog {
  /** Registers a process group, for systems without /proc. */
  guard(group: number): void;
  release(group: number): void;
  /** Kills the run's remaining processes and removes its folder. Idempotent. */
  finish(): Promise<void>;
}

/**
 * @param mark the value of `markVariable` in the run's processes
 * @param folder is removed at the end
 */
export function startWatchdog(mark: string, folder: string): Watchdog {
  const child = execa(process.execPath, ['-e', program, '--', `${markVariable}=${mark}`, folder], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
    cwd: '/',
    env: {},
    extendEnv: false,
    reject: false,
  });
  // The watchdog must not keep this process alive.
  child.nodeChildProcess.unref();
  const send = (line: string): void => {
    child.stdin.write(`${line}\n`);
  };
  return {
    guard: (group) => send(`+ ${group}`),
    release: (group) => send(`- ${group}`),
    async finish() {
      child.nodeChildProcess.ref();
      child.stdin.end();
      await child;
    },
  };
}

/** The watchdog's source, as a string so that it runs the same from the sources, in tests and from the built package. */
const program = `
const { readdirSync, readFileSync, rmSync } = require('node:fs');
const [mark, folder] = process.argv.slice(1);
const groups = new Set();
let rest = '';
const kill = (id) => {
  try {
    process.kill(id, 'SIGKILL');
    return true;
  } catch {
    return false;
  }
};
const marked = () => {
  let all;
  try {
    all = readdirSync('/proc').filter((name) => /^[0-9]+$/.test(name));
  } catch {
    return [];
  }
  return all.filter((name) => {
    try {
      return readFileSync('/proc/' + name + '/environ', 'latin1').split('\\0').includes(mark);
    } catch {
      return false;
    }
  });
};
const reap = (round) => {
  if (process.platform !== 'linux') for (const group of groups) kill(-group);
  const left = marked();
  for (const id of left) kill(Number(id));
  if (left.length > 0 && round < 100) {
    setTimeout(reap, 20, round + 1);
    return;
  }
  rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  process.exit(0);
};
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => {});
let ended = false;
const end = () => {
  if (ended) return;
  ended = true;
  reap(0);
};
process.stdin
  .setEncoding('utf8')
  .on('data', (text) => {
    const lines = (rest + text).split('\\n');
    rest = lines.pop();
    for (const line of lines) {
      const [what, id] = line.split(' ');
      if (what === '+') groups.add(Number(id));
      else groups.delete(Number(id));
    }
  })
  .on('end', end)
  .on('error', end);
`;
