/**
 * Writes a run's progress to a file in its folder, for `pitchpole serve`. The file is removed when the run ends. A file left by a
 * process that died is ignored.
 */
import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { displayStatus, findingSentence } from '../model.ts';
import type { Reporter, SuiteProgress } from '../reporter.ts';
import type { LiveRun } from './overview.ts';

const fileName = 'live.json';
const savedEvery = 500;

// Progress may arrive while the simulator has replaced `performance.now`.
const realNow = performance.now.bind(performance);

/** @param write runs a write, and tolerates a full disk */
export function createLiveFile(
  folder: string,
  write: (action: () => void) => void,
): { readonly reporter: Reporter; remove(): void } {
  const file = join(folder, fileName);
  const running = new Map<string, SuiteProgress>();
  let live: LiveRun | undefined;
  let saved = Number.NEGATIVE_INFINITY;
  const save = (): void => {
    saved = realNow();
    write(() => {
      // Replace the file atomically, because the server may be reading it.
      writeFileSync(`${file}.part`, JSON.stringify({ ...live, running: [...running.values()] }));
      renameSync(`${file}.part`, file);
    });
  };
  return {
    reporter: {
      start({ world, patterns }) {
        live = { process: process.pid, world, patterns, done: [], running: [] };
        save();
      },
      progress(progress) {
        running.set(progress.pattern, progress);
        if (realNow() - saved >= savedEvery) save();
      },
      finding(finding) {
        running.delete(finding.pattern.id);
        const result = {
          pattern: finding.pattern.id,
          status: displayStatus(finding),
          sentence: findingSentence(finding),
        };
        if (live !== undefined) live = { ...live, done: [...live.done, result] };
        save();
      },
      end() {},
    },
    remove: () => rmSync(file, { force: true }),
  };
}

/** The progress of the run in a folder, if its process is still alive. */
export function readLive(folder: string): LiveRun | undefined {
  try {
    const live = JSON.parse(readFileSync(join(folder, fileName), 'utf8')) as LiveRun;
    return isAlive(live.process) ? live : undefined;
  } catch {
    // The file does not exist, or was just removed.
    return undefined;
  }
}

function isAlive(id: number): boolean {
  try {
    // Signal 0 only checks that the process exists.
    return process.kill(id, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}
