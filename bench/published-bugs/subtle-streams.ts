/** Our own subtle bugs for the messaging and processing mechanisms. See `subtle.ts`. */
import { type BugSet, oneEdit } from './bug.ts';

export const subtleStreams: BugSet = {
  events: [
    oneEdit(
      'commits-what-was-read',
      'the broker commits the offset that it has read instead of the one that was processed',
      {
        file: 'broker.ts',
        from: 'waiting.keys().next().value ?? next',
        to: 'next',
      },
    ),
    oneEdit('newest-taken-for-safe', 'an unsynced event is reported as stored to a restarted producer', {
      file: 'broker.ts',
      from: 'acknowledge(newest - 1)',
      to: 'acknowledge(newest)',
    }),
  ],
  'fan-out': [
    oneEdit('numbers-again', 'a restarted coordinator reuses query IDs and counts old results', {
      file: 'fan-out.ts',
      from: 'random.int(0, 2 ** 40)',
      to: '0',
    }),
    oneEdit('same-worker-again', 'a failed task is retried on the same worker', {
      file: 'fan-out.ts',
      from: '(task + attempt) %',
      to: 'task %',
    }),
  ],
  batch: [
    oneEdit('unsynced-repeat', 'a duplicate batch is acknowledged before the original is durable', {
      file: 'store.ts',
      from: 'if (journal === undefined || writing.has(name)) return;',
      to: 'if (journal === undefined) return;\nif (writing.has(name)) return done({});',
    }),
    oneEdit('found-is-not-synced', 'a restarted store acknowledges a recovered batch before syncing it', {
      file: 'store.ts',
      from: 'if (journal === undefined || writing.has(name)) return;',
      to: 'if (!stored.has(name) && (journal === undefined || writing.has(name))) return;',
    }),
    oneEdit('halves-share-a-name', 'both halves of a rejected batch keep its ID', {
      file: 'batch.ts',
      from: 'send(part, nameOf(), settings.attempts)',
      to: 'send(part, name, settings.attempts)',
    }),
  ],
  stream: [
    oneEdit('any-version-stored', "the sink's acknowledgement of an older window result counts for the newest one", {
      file: 'processor.ts',
      from: '    if (windows.get(start)?.offset !== version) return;\n',
      to: '',
    }),
    oneEdit('older-result-wins', 'the sink keeps the window result that arrives last', {
      file: 'sink.ts',
      from: '    if (known !== undefined && known.offset > result.offset) return;\n',
      to: '',
    }),
  ],
};
