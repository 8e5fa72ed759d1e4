import type { Bug } from '../bug.ts';

export const bugs: readonly Bug[] = [
  {
    name: 'timeout-keeps-buffer-space',
    set: 'weak-spots',
    about: 'after an outage of the store, a front end rejects every item for good',
    edits: [
      {
        file: 'batch.ts',
        from: "else if (isUndecided) replyToAll({ lost: 'the store did not answer' });",
        to: "else if (isUndecided) for (const { reply } of items) reply({ lost: 'the store did not answer' });",
      },
    ],
  },
  {
    name: 'full-batch-waits',
    set: 'closed-gaps',
    about: 'a full batch keeps growing until its window ends',
    edits: [
      { file: 'batch.ts', from: 'buffer.length >= settings.batchItems', to: 'buffer.length >= settings.bufferItems' },
    ],
  },
  {
    name: 'halves-inherit-retries',
    set: 'closed-gaps',
    about: 'the parts of a batch that needed retries give up too early',
    edits: [
      { file: 'batch.ts', from: 'send(part, nameOf(), settings.attempts)', to: 'send(part, nameOf(), retriesLeft)' },
    ],
  },
  {
    name: 'error-not-retried',
    set: 'closed-gaps',
    about: 'a single error of the store leaves the outcome of a whole batch unknown',
    edits: [
      { file: 'batch.ts', from: 'isUndecided && retriesLeft > 0', to: 'answer === undefined && retriesLeft > 0' },
    ],
  },
  {
    name: 'unsynced-repeat',
    set: 'subtle',
    about: 'a duplicate batch is acknowledged before the original is durable',
    edits: [
      {
        file: 'store.ts',
        from: 'if (journal === undefined || writing.has(name)) return;',
        to: 'if (journal === undefined) return;\nif (writing.has(name)) return done({});',
      },
    ],
  },
  {
    name: 'found-is-not-synced',
    set: 'subtle',
    about: 'a restarted store acknowledges a recovered batch before syncing it',
    edits: [
      {
        file: 'store.ts',
        from: 'if (journal === undefined || writing.has(name)) return;',
        to: 'if (!stored.has(name) && (journal === undefined || writing.has(name))) return;',
      },
    ],
  },
  {
    name: 'halves-share-a-name',
    set: 'subtle',
    about: 'both halves of a rejected batch keep its ID',
    edits: [
      { file: 'batch.ts', from: 'send(part, nameOf(), settings.attempts)', to: 'send(part, name, settings.attempts)' },
    ],
  },
  {
    name: 'error-counts-as-stored',
    set: 'practice',
    about: 'items are acknowledged although the store answered with an error and stored nothing',
    edits: [
      {
        file: 'batch.ts',
        from: "answer === undefined || field(answer, 'outcome') !== 'ok'",
        to: 'answer === undefined',
      },
    ],
  },
  {
    name: 'unknown-reported-refused',
    set: 'practice',
    about: 'items are reported as refused although the store wrote them and only its responses were lost',
    edits: [
      {
        file: 'batch.ts',
        from: "replyToAll({ lost: 'the store did not answer' })",
        to: "replyToAll({ error: 'the store did not answer' })",
      },
    ],
  },
  {
    name: 'each-item-postpones-flush',
    set: 'practice',
    about:
      'each item restarts the flush timer, so under a steady trickle an item waits up to 19 times the batch window',
    edits: [
      { file: 'batch.ts', from: "else if (buffer.length === 1) timers.set('flush'", to: "else timers.set('flush'" },
    ],
  },
  {
    name: 'limit-ignores-sent-items',
    set: 'practice',
    about: 'while the store is slow or down, a front end accepts items beyond its limit instead of rejecting them',
    edits: [
      { file: 'batch.ts', from: 'pendingItems >= settings.bufferItems', to: 'buffer.length >= settings.bufferItems' },
    ],
  },
  {
    name: 'batch-names-restart',
    set: 'practice',
    about: 'a restarted front end reuses batch names, so new items are acknowledged as duplicates and never stored',
    edits: [
      {
        file: 'batch.ts',
        from: `const nameOf = (): string => \`\${self} \${random.int(0, 2 ** 40)}\`;`,
        to: `let batches = 0;\n  const nameOf = (): string => \`\${self} \${++batches}\`;`,
      },
      { file: 'batch.ts', from: 'timers, random, metrics }', to: 'timers, metrics }' },
    ],
  },
  {
    name: 'bisection-drops-middle-item',
    set: 'held-out',
    about: 'splitting a rejected batch of odd size drops its middle item, which is never stored or answered',
    edits: [{ file: 'batch.ts', from: 'items.slice(half)]', to: 'items.slice(-half)]' }],
  },
  {
    name: 'busy-store-refuses-retry',
    set: 'held-out',
    about:
      'a retry that arrives during a slow sync is refused, so its items are resent under new names and stored twice',
    edits: [
      {
        file: 'store.ts',
        from: '// Do not respond while this batch, or the recovered journal, is still being synced. The front end will retry.',
        to: '// Fail fast while this batch, or the recovered journal, is still being synced.',
      },
      {
        file: 'store.ts',
        from: 'writing.has(name)) return;',
        to: 'writing.has(name)) return done({ refused: true });',
      },
    ],
  },
];
