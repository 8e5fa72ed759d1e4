/** Bugs in the `index` mechanism that the suite once missed. Clients now see each of them. */
import { type Bug, oneEdit } from '../bug.ts';

export const index: readonly Bug[] = [
  oneEdit('max-key-ascii', 'A scan of the table ends at `z`, so a rebuilt index lacks the rows with later keys.', {
    file: 'indexed-table.ts',
    from: "const maxKey = '\\uffff';",
    to: "const maxKey = 'z';",
  }),
  oneEdit(
    'copy-not-repaired',
    'A corrupt copy of the first page is not rewritten, so damage to the other copy loses the table.',
    {
      file: 'pages.ts',
      from: '    disk.write(file, slot * pageBytes, sealPage(copy));\n',
      to: '',
    },
  ),
  oneEdit('damaged-log-ignored', 'The table is served although its log has lost acknowledged writes.', {
    file: 'pages.ts',
    from: 'isIntact &&= found.isIntact;',
    to: '',
  }),
  oneEdit(
    'serves-while-starting',
    'Reads are served before the recovered log is durable, so a power failure can undo what they returned.',
    {
      file: 'indexed-table.ts',
      from: "if (!isOpen) return reject('starting');",
      to: "if (!isOpen && action === 'write') return reject('starting');",
    },
  ),
  oneEdit(
    'log-not-resynced',
    'Recovered pages are written before their log is durable, so a power failure can keep half of a transaction.',
    {
      file: 'pages.ts',
      from: '{ replayed, checkpointEvery',
      to: '{ replayed: [], checkpointEvery',
    },
  ),
];
