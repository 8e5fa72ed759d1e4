import type { Bug } from '../bug.ts';

export const bugs: readonly Bug[] = [
  {
    name: 'grant-after-failed-commit',
    set: 'practice',
    about: 'a deposed server grants a token that was never committed, and the next leader grants the same token again',
    edits: [
      { file: 'server.ts', from: 'if ((body as Answer).ok) durable();\n            else resign();', to: 'durable();' },
    ],
  },
  {
    name: 'session-without-term',
    set: 'practice',
    about:
      'a server that becomes leader for the second time has its token writes rejected as stale, and grants nothing',
    edits: [{ file: 'server.ts', from: `const session = \`\${self} \${term}\`;`, to: 'const session = self;' }],
  },
  {
    name: 'lease-counted-from-grant',
    set: 'practice',
    about: "a leader that learns late of its token's commit grants a full lease that overlaps one from its successor",
    edits: [
      {
        file: '../lock/tokens.ts',
        from: '(store.isShared === true ? reservedAt : clock.monotonic())',
        to: 'clock.monotonic()',
      },
    ],
  },
];
