/** Bugs of our own in the mechanisms that carry work and events, as those of `subtle.ts`. */
import { type Bug, oneEdit } from './bug.ts';

export const subtleStreams: Readonly<Record<string, readonly Bug[]>> = {
  events: [
    oneEdit('commits-what-was-read', 'the broker commits how far it has read, not how far its consumer has handled', {
      file: 'broker.ts',
      from: 'waiting.keys().next().value ?? next',
      to: 'next',
    }),
    oneEdit('newest-taken-for-safe', 'a restarted producer is told that an event is there which is not synced yet', {
      file: 'broker.ts',
      from: 'tell(newest - 1)',
      to: 'tell(newest)',
    }),
  ],
  'fan-out': [
    oneEdit('numbers-again', 'a restarted coordinator numbers its queries from one again, and counts old results', {
      file: 'fan-out.ts',
      from: 'random.int(0, 2 ** 40)',
      to: '0',
    }),
    oneEdit('same-worker-again', 'a task that was not done goes to the same worker again', {
      file: 'fan-out.ts',
      from: '(task + attempt) %',
      to: 'task %',
    }),
  ],
  batch: [
    oneEdit('unsynced-repeat', 'a batch that comes again is acknowledged while its first copy waits for the disk', {
      file: 'store.ts',
      from: 'if (journal === undefined || writing.has(name)) return;',
      to: 'if (journal === undefined) return;\nif (writing.has(name)) return done({});',
    }),
    oneEdit(
      'found-is-not-synced',
      'a store that starts acknowledges a batch that it has found, before it has synced it',
      {
        file: 'store.ts',
        from: 'if (journal === undefined || writing.has(name)) return;',
        to: 'if (!stored.has(name) && (journal === undefined || writing.has(name))) return;',
      },
    ),
    oneEdit('halves-share-a-name', 'both halves of a refused batch keep its name', {
      file: 'batch.ts',
      from: 'send(part, nameOf(), settings.attempts)',
      to: 'send(part, name, settings.attempts)',
    }),
  ],
  stream: [
    oneEdit('any-version-stored', 'an answer of the sink to an older result of a window counts for the newest', {
      file: 'processor.ts',
      from: '    if (windows.get(start)?.offset !== version) return;\n',
      to: '',
    }),
    oneEdit('older-result-wins', 'the sink takes whichever result of a window comes last', {
      file: 'sink.ts',
      from: '    if (known !== undefined && known.offset > result.offset) return;\n',
      to: '',
    }),
  ],
};
