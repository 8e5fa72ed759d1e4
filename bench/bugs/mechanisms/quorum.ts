import type { Bug } from '../bug.ts';

export const bugs: readonly Bug[] = [
  {
    name: 'too-few-donors',
    set: 'closed-gaps',
    about: 'a wiped replica recovers from one peer too few, so a write on a bare quorum is lost',
    edits: [{ file: 'anti-entropy.ts', from: 'others + 2 - settings.write', to: 'others + 1 - settings.write' }],
  },
  {
    name: 'write-back-threshold-is-r',
    set: 'closed-gaps',
    about: 'a read skips the write-back if R replicas agree, although R < W, so a later read returns an older value',
    edits: [{ file: 'coordinator.ts', from: 'stale.length < settings.write', to: 'stale.length < settings.read' }],
  },
  {
    name: 'applied-before-sync',
    set: 'closed-gaps',
    about: 'a replica serves a write before it is synced, so a power failure undoes a value that was read',
    edits: [
      {
        file: 'store.ts',
        from: "write({ kind: 'cell', key, cell }, () => {\n        apply(key, cell);",
        to: "apply(key, cell); write({ kind: 'cell', key, cell }, () => {",
      },
    ],
  },
  {
    name: 'hints-not-replayed',
    set: 'closed-gaps',
    about: 'a restarted node forgets its hints, so without anti-entropy a replica never gets the writes that it missed',
    edits: [
      {
        file: 'store.ts',
        from: "else if (record.kind === 'hint') addHint(record);",
        to: "else if (record.kind === 'hint') continue;",
      },
    ],
  },
  {
    name: 'dots-again',
    set: 'subtle',
    about: 'a restarted coordinator reuses write numbers under the same name',
    edits: [{ file: 'coordinator.ts', from: 'random.int(0, 2 ** 40)', to: '0' }],
  },
  {
    name: 'write-supersedes-unseen',
    set: 'practice',
    about: 'a write erases concurrent writes that went through the same coordinator',
    edits: [{ file: 'versions.ts', from: '[0, version.dot[1]]', to: '[version.dot[1]]' }],
  },
  {
    name: 'put-acknowledged-before-sync',
    set: 'practice',
    about:
      'a write is acknowledged before replicas have synced or applied it, so a read can miss it and a power failure can lose it',
    edits: [
      {
        file: 'store.ts',
        from: 'apply(key, cell);\n        durable();\n      });',
        to: 'apply(key, cell); }); durable();',
      },
    ],
  },
  {
    name: 'failed-write-back-ignored',
    set: 'practice',
    about: 'a read returns a value that it failed to store on a write quorum, so a later read returns an older one',
    edits: [
      {
        file: 'coordinator.ts',
        from: "(isStored) => (isStored ? answer() : reply({ outcome: 'not-done' }))",
        to: 'answer',
      },
    ],
  },
  {
    name: 'partial-write-reported-failed',
    set: 'practice',
    about: 'a write that reached only a minority of replicas is reported as not done, although later reads return it',
    edits: [{ file: 'coordinator.ts', from: "{ outcome: 'unknown' }", to: "{ outcome: 'not-done' }" }],
  },
  {
    name: 'write-back-only-if-most-stale',
    set: 'practice',
    about: 'a read skips the write-back if most of its answers are current, so a later read can return an older value',
    edits: [
      {
        file: 'coordinator.ts',
        from: 'answers.size - stale.length < settings.write',
        to: 'stale.length > answers.size / 2',
      },
    ],
  },
  {
    name: 'recovery-skips-held-keys',
    set: 'held-out',
    about: "a wiped node keeps the first donor's stale copy of a key, so a read quorum can miss an acknowledged write",
    edits: [
      {
        file: 'anti-entropy.ts',
        from: '  for (const [key, cell] of cells) store.put(key, cell, onStored);',
        to: '  const held = new Set(store.keys());\n  for (const [key, cell] of cells) {\n    if (held.has(key)) onStored();\n    else store.put(key, cell, onStored);\n  }',
      },
    ],
  },
  {
    name: 'ties-broken-by-arrival',
    set: 'held-out',
    about:
      'replicas pick different winners among concurrent writes, and merging them then leaves the key without a value',
    edits: [
      { file: 'versions.ts', from: 'versions: versions.sort(byDot) };', to: 'versions };' },
      {
        file: 'versions.ts',
        from: 'const byDot = (a: Version, b: Version): number =>\n  a.dot[0] === b.dot[0] ? a.dot[1] - b.dot[1] : a.dot[0] < b.dot[0] ? -1 : 1;\n\n',
        to: '',
      },
    ],
  },
];
