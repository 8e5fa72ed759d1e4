/** The value of `synchronous_commit` with which an application's commits are acknowledged. */
import { minBy } from 'es-toolkit';

/** From the weakest to the strongest. */
export const levels = ['off', 'local', 'remote_write', 'on', 'remote_apply'];

/** PostgreSQL stores a role's setting as it was written. */
function levelOf(written: string): string {
  const value = written.toLowerCase();
  if (['false', 'no', '0'].includes(value)) return 'off';
  return levels.includes(value) ? value : 'on';
}

/**
 * The tests log in as the administrator, but an application may use any role, so the weakest one counts.
 * Undefined if none is weaker than `usual`.
 */
export function weakerRole(
  ownLevels: Readonly<Record<string, string>>,
  usual: string,
): { readonly role: string; readonly level: string } | undefined {
  const roles = Object.entries(ownLevels).map(([role, written]) => ({ role, level: levelOf(written) }));
  const weaker = roles.filter(({ level }) => levels.indexOf(level) < levels.indexOf(usual));
  return minBy(weaker, ({ level }) => levels.indexOf(level));
}
