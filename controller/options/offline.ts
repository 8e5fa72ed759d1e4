/**
 * Makes the `offline` setting reach every image pull and the Compose resolver. Both read `PITCHPOLE_OFFLINE` from
 * `process.env`, because the config file calls `composeFile` itself and no option can be passed to it.
 */
import type { Variables } from '../context.ts';
import { yesOrNo } from './values.ts';

const variable = 'PITCHPOLE_OFFLINE';

/** Concurrent tests may run several commands in one process. The last one to end restores the variable. */
let running = 0;
let original: string | undefined;

/** Sets the variable from the flag or the command's environment while `work` runs. */
export async function withOffline<T>(flag: unknown, variables: Variables, work: () => Promise<T>): Promise<T> {
  const text = flag === true ? '1' : variables[variable];
  if (running++ === 0) original = process.env[variable];
  try {
    if (text) process.env[variable] = yesOrNo(text, variable) ? '1' : '0';
    return await work();
  } finally {
    if (--running === 0) {
      if (original === undefined) delete process.env[variable];
      else process.env[variable] = original;
    }
  }
}

/** Applies the config key to the running command, unless the flag or the environment has decided. */
export function applyOfflineKey(value: unknown): void {
  if (running === 0 || value === undefined || process.env[variable]) return;
  if (yesOrNo(String(value), '`offline` in the config file')) process.env[variable] = '1';
}
