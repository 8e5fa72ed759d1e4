/** Bugs that release `e7ee2eb` missed, each for a different general reason. All must be found on every base seed. */
import { type BugSet, oneEdit } from './bug.ts';

export const weakSpots: BugSet = {
  partitioning: [
    oneEdit('duplicates-forgotten', 'a restarted shard performs a late duplicate of a write again', {
      file: 'shard.ts',
      from: 'seen.add(command.name);',
      to: '',
    }),
  ],
  index: [
    oneEdit('same-value-drops-entry', 'updating a row to the number that it already has removes it from the index', {
      file: 'indexed-table.ts',
      from: 'if (before !== undefined && removesOldEntry) index = remove(change, index, entryKey(before, row));\n  if (number !== null) index = put(change, index, entryKey(number, row), row);',
      to: 'if (number !== null) index = put(change, index, entryKey(number, row), row);\n  if (before !== undefined && removesOldEntry) index = remove(change, index, entryKey(before, row));',
    }),
  ],
  'fan-out': [
    oneEdit('ids-from-zero', 'a restarted coordinator adds results of its previous process to new queries', {
      file: 'fan-out.ts',
      from: 'let lastId = random.int(0, 2 ** 40);',
      to: 'let lastId = 0;',
    }),
  ],
  batch: [
    oneEdit('timeout-keeps-buffer-space', 'after an outage of the store, a front end rejects every item for good', {
      file: 'batch.ts',
      from: "else if (isUndecided) replyToAll({ lost: 'the store did not answer' });",
      to: "else if (isUndecided) for (const { reply } of items) reply({ lost: 'the store did not answer' });",
    }),
  ],
  proxy: [
    oneEdit('error-passes-health-check', 'a backend that answers every request with an error stays in service', {
      file: 'proxy.ts',
      from: 'backends.checked(backend, isOk(answer))',
      to: 'backends.checked(backend, answer !== undefined)',
    }),
  ],
};
