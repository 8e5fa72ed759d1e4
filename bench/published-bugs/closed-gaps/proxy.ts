/** Bugs that clients could not see until the backends' request logs were checked. */
import { type Bug, oneEdit } from '../bug.ts';

export const proxy: readonly Bug[] = [
  oneEdit('budget-not-capped', 'a long healthy period saves up retries, which all hit the backends when they fail', {
    file: 'proxy.ts',
    from: 'Math.min(maxSavedRetries, retries + retryShare)',
    to: 'retries + retryShare',
  }),
  oneEdit(
    'first-timeout-forgotten',
    'a request is reported as failed although its first attempt may still be executed',
    {
      file: 'proxy.ts',
      from: "previous === 'timeout' && outcome !== 'ok'",
      to: "previous === 'timeout' && outcome === 'timeout'",
    },
  ),
  oneEdit('cooldown-in-nanoseconds', 'a dead spare is never skipped, so its sessions keep timing out', {
    file: 'proxy.ts',
    from: 'spareCooldownMs * 1e6',
    to: 'spareCooldownMs',
  }),
  oneEdit('failures-never-expire', 'isolated failures add up, so a healthy backend is ejected', {
    file: 'backends.ts',
    from: 'backend.failedAt.filter((at) => at > now() - failTimeoutMs)',
    to: 'backend.failedAt',
  }),
];
