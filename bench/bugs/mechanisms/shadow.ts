import type { Bug } from '../bug.ts';

export const bugs: readonly Bug[] = [
  {
    name: 'slower-shadow-not-compared',
    set: 'closed-gaps',
    about: 'a difference goes unreported whenever production responds before the shadow',
    edits: [{ file: 'shadow.ts', from: 'copy = response;\n          compareIfComplete();', to: 'copy = response;' }],
  },
  {
    name: 'kill-switch-ignored',
    set: 'closed-gaps',
    about: 'a share of 0 counts as unset, so mirroring cannot be turned off',
    edits: [{ file: 'shadow.ts', from: 'random.chance(copiedShare)', to: 'random.chance(copiedShare || 1)' }],
  },
  {
    name: 'copies-unlimited',
    set: 'closed-gaps',
    about: 'a hanging shadow gets a copy of every request',
    edits: [{ file: 'shadow.ts', from: 'underWay < copies && ', to: '' }],
  },
  {
    name: 'wrong-field-compared',
    set: 'closed-gaps',
    about: 'receipts are not compared, so a wrong one goes unreported',
    edits: [
      {
        file: 'shadow.ts',
        from: "field(real, 'receipt') === field(copy, 'receipt')",
        to: "field(real, 'swapped') === field(copy, 'swapped')",
      },
    ],
  },
  {
    name: 'timeout-keeps-slot',
    set: 'practice',
    about: 'after an outage of the shadow, no request is ever mirrored again',
    edits: [{ file: 'shadow.ts', from: 'underWay--;', to: 'if (response !== undefined) underWay--;' }],
  },
  {
    name: 'duplicate-write-applied',
    set: 'practice',
    about: 'a duplicated request is applied again in production and overwrites a later write',
    edits: [{ file: 'shadow.ts', from: 'if (written.has(name)) return;', to: '' }],
  },
  {
    name: 'faster-shadow-not-compared',
    set: 'practice',
    about: 'a difference goes unreported whenever the shadow responds before production',
    edits: [{ file: 'shadow.ts', from: 'real = response;\n        compareIfComplete();', to: 'real = response;' }],
  },
  {
    name: 'timeout-falls-back-to-shadow',
    set: 'practice',
    about:
      "if production times out, the client gets the shadow's response, which acknowledges a write that production may never have stored",
    edits: [
      {
        file: 'shadow.ts',
        from: "reply(real === undefined ? { outcome: 'timeout' } : { outcome: 'ok', answer: real });",
        to: "const result = real ?? copy; reply(result === undefined ? { outcome: 'timeout' } : { outcome: 'ok', answer: result });",
      },
    ],
  },
  {
    name: 'shadow-timeout-reported-as-difference',
    set: 'practice',
    about:
      'a copy that times out is compared as an empty response, so a difference is reported for a write on which both versions agree',
    edits: [{ file: 'shadow.ts', from: 'copy = response;', to: 'copy = response ?? null;' }],
  },
  {
    name: 'mirror-resends-on-timeout',
    set: 'held-out',
    about: 'the mirror resends a request under a new id after a timeout, so production can apply a write twice',
    edits: [
      {
        file: 'shadow.ts',
        from: "done: (answer: Json | undefined) => void): void => {\n    calls.ask(to, (id) => ({ type: 'request', id, request }), settings.timeoutMs * 1e6, done);",
        to: "done: (answer: Json | undefined) => void, retries = 1): void => {\n    const finish = (answer: Json | undefined): void =>\n      answer === undefined && to === production && retries > 0 ? ask(to, request, done, retries - 1) : done(answer);\n    calls.ask(to, (id) => ({ type: 'request', id, request }), settings.timeoutMs * 1e6, finish);",
      },
    ],
  },
  {
    name: 'report-drains-divergences',
    set: 'held-out',
    about:
      'reading the report empties it, so a second reader or a retry after a lost response sees a faulty version as clean',
    edits: [{ file: 'shadow.ts', from: 'divergences: [...divergences]', to: 'divergences: divergences.splice(0)' }],
  },
];
