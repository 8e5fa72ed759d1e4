import type { Bug } from '../bug.ts';

export const bugs: readonly Bug[] = [
  {
    name: 'same-value-drops-entry',
    set: 'weak-spots',
    about: 'updating a row to the number that it already has removes it from the index',
    edits: [
      {
        file: 'indexed-table.ts',
        from: 'if (before !== undefined && removesOldEntry) index = remove(change, index, entryKey(before, row));\n  if (number !== null) index = put(change, index, entryKey(number, row), row);',
        to: 'if (number !== null) index = put(change, index, entryKey(number, row), row);\n  if (before !== undefined && removesOldEntry) index = remove(change, index, entryKey(before, row));',
      },
    ],
  },
  {
    name: 'max-key-ascii',
    set: 'closed-gaps',
    about: 'A scan of the table ends at `z`, so a rebuilt index lacks the rows with later keys.',
    edits: [{ file: 'indexed-table.ts', from: "const maxKey = '\\uffff';", to: "const maxKey = 'z';" }],
  },
  {
    name: 'copy-not-repaired',
    set: 'closed-gaps',
    about: 'A corrupt copy of the first page is not rewritten, so damage to the other copy loses the table.',
    edits: [{ file: 'pages.ts', from: '    disk.write(file, slot * pageBytes, sealPage(copy));\n', to: '' }],
  },
  {
    name: 'damaged-log-ignored',
    set: 'closed-gaps',
    about: 'The table is served although its log has lost acknowledged writes.',
    edits: [{ file: 'pages.ts', from: 'isIntact &&= found.isIntact;', to: '' }],
  },
  {
    name: 'serves-while-starting',
    set: 'closed-gaps',
    about: 'Reads are served before the recovered log is durable, so a power failure can undo what they returned.',
    edits: [
      {
        file: 'indexed-table.ts',
        from: "if (!isOpen) return reject('starting');",
        to: "if (!isOpen && action === 'write') return reject('starting');",
      },
    ],
  },
  {
    name: 'log-not-resynced',
    set: 'closed-gaps',
    about:
      'Recovered pages are written before their log is durable, so a power failure can keep half of a transaction.',
    edits: [{ file: 'pages.ts', from: '{ replayed, checkpointEvery', to: '{ replayed: [], checkpointEvery' }],
  },
  {
    name: 'replayed-pages-clean',
    set: 'subtle',
    about: 'pages replayed from the log are not written at the next checkpoint',
    edits: [
      {
        file: 'pages.ts',
        from: '      pages.set(page, content);\n      dirty.add(page);',
        to: '      pages.set(page, content);',
      },
    ],
  },
  {
    name: 'read-before-sync',
    set: 'subtle',
    about: 'a read returns a row whose transaction is not yet durable',
    edits: [{ file: 'indexed-table.ts', from: 'pages.settled(() => reply({ value }));', to: 'reply({ value });' }],
  },
  {
    name: 'range-excludes-upper-bound',
    set: 'practice',
    about: 'a search misses the rows whose number equals its upper bound',
    edits: [{ file: 'indexed-table.ts', from: 'numberKey(to + 1)', to: 'numberKey(to)' }],
  },
  {
    name: 'zero-not-indexed',
    set: 'practice',
    about: 'a search never finds a row whose number is zero',
    edits: [{ file: 'indexed-table.ts', from: 'if (number !== null) index = put', to: 'if (number) index = put' }],
  },
  {
    name: 'dirty-pages-cleared-after-sync',
    set: 'practice',
    about:
      'a page that changes during a checkpoint is left out of the next one, so a later restart loses acknowledged writes',
    edits: [
      {
        file: 'pages.ts',
        from: 'dirty.clear();\n    disk.append(file, new Uint8Array());\n    disk.sync(\n      file,\n      durably(() => {',
        to: 'disk.append(file, new Uint8Array()); disk.sync(file, durably(() => { dirty.clear();',
      },
    ],
  },
  {
    name: 'empty-commit-does-not-wait',
    set: 'practice',
    about:
      'a second delete of a row is acknowledged before the first is durable, so a power failure brings the row back',
    edits: [{ file: 'transaction.ts', from: 'else pages.settled(durable);', to: 'else durable();' }],
  },
  {
    name: 'index-rebuilt-in-place',
    set: 'held-out',
    about: 'the index is rebuilt into its damaged tree, so one corrupt page makes searches and writes fail permanently',
    edits: [{ file: 'indexed-table.ts', from: 'let index = createTree(fresh);', to: 'let { index } = fresh.roots();' }],
  },
  {
    name: 'free-page-allocated-twice',
    set: 'held-out',
    about: 'a reused page stays on the free list and is allocated again, which overwrites live rows or index entries',
    edits: [{ file: 'transaction.ts', from: 'const [page] = free;', to: 'const page = free.at(-1);' }],
  },
];
