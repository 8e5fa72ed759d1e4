/** Decides whether, and how soon, a container that exited by itself is restarted. */
import type { RestartPolicy, SystemContainer } from '../../core/model/stack/container.ts';

/** The delay starts at 100 ms and doubles, as in Docker. It is reset after the container has run for 10 s. */
const firstDelayMs = 100;
export const stableAfterMs = 10_000;
/** Docker goes up to a minute. That would keep a node down long after a fault has healed, and look like a failure to recover. */
const longestDelayMs = 1_000;

/** A job that has succeeded is finished, whatever its policy says. */
export const policyOf = ({ once, restart }: Pick<SystemContainer, 'once' | 'restart'>): RestartPolicy | undefined =>
  once === true && restart !== undefined ? { ...restart, on: 'failure' } : restart;

/** The returned function gives the delay in milliseconds after an exit, or undefined if the container stays down. */
export function createRestartPolicy(
  policy: RestartPolicy | undefined,
): (exitCode: number, uptimeMs: number) => number | undefined {
  let attempts = 0;
  let delayMs = 0;
  return (exitCode, uptimeMs) => {
    if (policy === undefined || (policy.on === 'failure' && exitCode === 0)) return undefined;
    if (++attempts > (policy.maxAttempts ?? Number.POSITIVE_INFINITY)) return undefined;
    delayMs = uptimeMs >= stableAfterMs ? firstDelayMs : Math.min(longestDelayMs, Math.max(firstDelayMs, delayMs * 2));
    return delayMs;
  };
}
