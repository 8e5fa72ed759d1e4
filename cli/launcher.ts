/**
 * Notices that the `npx` or `npm run` that started this process has gone. npm passes a signal only to its shell, and dash does not
 * pass it on, so a cancelled job would otherwise keep running.
 */
import { readFileSync } from 'node:fs';
import type { Variables } from '../controller/context.ts';

const pollMs = 200;
/** As in `npx pitchpole run` and `bin/pitchpole`, but not `pitchpole.config.ts`. */
const callsPitchpole = /(^|[\s/"'])pitchpole($|[\s"'])/;
/** A single `&`, but not `&&`, `2>&1` or `&>`. */
const backgroundOperator = /(?<![&>])&(?![&>])/;
/** `412 (dash) S 398 …` is a shell whose parent is 398. */
const statOfShell = /^\d+ \((?:ba|da|a|z)?sh\) \S (\d+)/;

/** False if the script runs something in the background, which is meant to outlive it. */
export const isLaunchedByNpm = ({ npm_lifecycle_script: script = '' }: Variables): boolean =>
  callsPitchpole.test(script) && !backgroundOperator.test(script);

/** Returns a test of whether it has gone. An orphan gets another parent, so the IDs change even if npm was killed with SIGKILL. */
export function launcherCheck(): () => boolean {
  const parent = process.ppid;
  const grandparent = parentOfShell(parent);
  return () => process.ppid !== parent || (parentOfShell(parent) ?? grandparent) !== grandparent;
}

/** Calls `gone` once. */
export function watchLauncher(gone: () => void): void {
  const isGone = launcherCheck();
  const timer = setInterval(() => {
    if (!isGone()) return;
    clearInterval(timer);
    gone();
  }, pollMs).unref();
}

/** Undefined if the process is no shell. It is then npm itself, whose parent may leave, as under `nohup`. */
function parentOfShell(pid: number): string | undefined {
  try {
    return statOfShell.exec(readFileSync(`/proc/${pid}/stat`, 'utf8'))?.[1];
  } catch {
    // Only Linux has /proc.
    return undefined;
  }
}
