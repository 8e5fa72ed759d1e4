/**
 * How far a run has come, as a file in its folder, so that another process can show it. It goes when the run has ended; where the
 * process died before that, the file stays, and nobody takes the run for one that is going on.
 */
import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { displayStatus, findingSentence } from '../model.ts';
import type { Reporter, SuiteProgress } from '../reporter.ts';
import type { LiveRun } from './overview.ts';

const fileName = 'live.json';
const savedEvery = 500;

/** @param write does it, or leaves it where the disk is full */
export function createLiveFile(
  folder: string,
  write: (action: () => void) => void,
): { readonly reporter: Reporter; remove(): void } {
  const file = join(folder, fileName);
  const running = new Map<string, SuiteProgress>();
  let live: LiveRun | undefined;
  let saved = Number.NEGATIVE_INFINITY;
  const save = (): void => {
    saved = performance.now();
    write(() => {
      // Whole or not at all: somebody may be reading it.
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
        if (performance.now() - saved >= savedEvery) save();
      },
      finding(finding) {
        running.delete(finding.pattern.id);
        const told = {
          pattern: finding.pattern.id,
          status: displayStatus(finding),
          sentence: findingSentence(finding),
        };
        if (live !== undefined) live = { ...live, done: [...live.done, told] };
        save();
      },
      end() {},
    },
    remove: () => rmSync(file, { force: true }),
  };
}

/** Of a folder of results, where a process is still at work in it. */
export function readLive(folder: string): LiveRun | undefined {
  try {
    const live = JSON.parse(readFileSync(join(folder, fileName), 'utf8')) as LiveRun;
    return isAlive(live.process) ? live : undefined;
  } catch {
    // There is none, or it has just gone.
    return undefined;
  }
}

function isAlive(id: number): boolean {
  try {
    // Sends nothing: it only asks whether there is such a process.
    return process.kill(id, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}
