import type { Bug } from '../bug.ts';

export const bugs: readonly Bug[] = [
  {
    name: 'error-passes-health-check',
    set: 'weak-spots',
    about: 'a backend that answers every request with an error stays in service',
    edits: [
      {
        file: 'proxy.ts',
        from: 'backends.checked(backend, isOk(answer))',
        to: 'backends.checked(backend, answer !== undefined)',
      },
    ],
  },
  {
    name: 'budget-not-capped',
    set: 'closed-gaps',
    about: 'a long healthy period saves up retries, which all hit the backends when they fail',
    edits: [{ file: 'proxy.ts', from: 'Math.min(maxSavedRetries, retries + retryShare)', to: 'retries + retryShare' }],
  },
  {
    name: 'first-timeout-forgotten',
    set: 'closed-gaps',
    about: 'a request is reported as failed although its first attempt may still be executed',
    edits: [
      {
        file: 'proxy.ts',
        from: "previous === 'timeout' && outcome !== 'ok'",
        to: "previous === 'timeout' && outcome === 'timeout'",
      },
    ],
  },
  {
    name: 'cooldown-in-nanoseconds',
    set: 'closed-gaps',
    about: 'a dead spare is never skipped, so its sessions keep timing out',
    edits: [{ file: 'proxy.ts', from: 'spareCooldownMs * 1e6', to: 'spareCooldownMs' }],
  },
  {
    name: 'failures-never-expire',
    set: 'closed-gaps',
    about: 'isolated failures add up, so a healthy backend is ejected',
    edits: [
      {
        file: 'backends.ts',
        from: 'backend.failedAt.filter((at) => at > now() - failTimeoutMs)',
        to: 'backend.failedAt',
      },
    ],
  },
  {
    name: 'check-streak-not-reset',
    set: 'practice',
    about: 'isolated failed checks add up, so a healthy backend on a slightly lossy link is taken out of service',
    edits: [
      {
        file: 'backends.ts',
        from: 'isWell === backend.isUp ? 0 : backend.contraryChecks + 1',
        to: 'backend.contraryChecks + (isWell === backend.isUp ? 0 : 1)',
      },
    ],
  },
  {
    name: 'retry-on-same-backend',
    set: 'practice',
    about: 'a retry goes back to the backend that just failed, so requests fail that another backend would have served',
    edits: [{ file: 'proxy.ts', from: 'backends.pick(session, backend)', to: 'backends.pick(session, undefined)' }],
  },
  {
    name: 'timeout-keeps-connection',
    set: 'practice',
    about: 'each timeout leaks a connection, so a backend that has recovered gets little or no traffic',
    edits: [{ file: 'proxy.ts', from: 'backend.requests--;', to: 'if (answer !== undefined) backend.requests--;' }],
  },
  {
    name: 'retries-cost-nothing',
    set: 'practice',
    about: 'retries never use up the budget, so failing backends get up to twice the load instead of 10% more',
    edits: [{ file: 'proxy.ts', from: 'retries--;', to: '' }],
  },
  {
    name: 'panic-only-if-all-down',
    set: 'practice',
    about:
      'if delayed health checks mark most backends down, the rest get all the traffic and requests are rejected that the others would have served',
    edits: [{ file: 'backends.ts', from: 'up.length < all.length / 2', to: 'up.length === 0' }],
  },
  {
    name: 'silent-spare-reported-as-rejection',
    set: 'held-out',
    about: "a request that a spare proxy executed is reported as rejected when the spare's response is lost",
    edits: [
      {
        file: 'proxy.ts',
        from: "reply(answer === undefined ? { outcome: 'timeout' } : field(answer, 'answer'));",
        to: "if (answer === undefined) refuse(reply);\n          else reply(field(answer, 'answer'));",
      },
    ],
  },
  {
    name: 'full-backends-count-as-down',
    set: 'held-out',
    about: 'busy backends trip the panic threshold, so under load requests go to backends that are known to be down',
    edits: [
      {
        file: 'backends.ts',
        from: 'const up = all.filter(({ isUp, outUntil }) => isUp && outUntil <= now());',
        to: 'const up = all.filter(\n        ({ isUp, outUntil, requests }) => isUp && outUntil <= now() && (!sheds || requests < mostRequests),\n      );',
      },
    ],
  },
];
