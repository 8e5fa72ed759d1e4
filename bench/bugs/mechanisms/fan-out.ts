import type { Bug } from '../bug.ts';

export const bugs: readonly Bug[] = [
  {
    name: 'ids-from-zero',
    set: 'weak-spots',
    about: 'a restarted coordinator adds results of its previous process to new queries',
    edits: [{ file: 'fan-out.ts', from: 'let lastId = random.int(0, 2 ** 40);', to: 'let lastId = 0;' }],
  },
  {
    name: 'queries-share-retry-timer',
    set: 'closed-gaps',
    about: 'each new query cancels the retries of the previous one',
    edits: [{ file: 'fan-out.ts', from: `timers.set(\`again \${id}\``, to: "timers.set('again'" }],
  },
  {
    name: 'finished-tasks-resent',
    set: 'closed-gaps',
    about: 'one slow task makes the workers repeat all tasks of its query',
    edits: [
      {
        file: 'fan-out.ts',
        from: 'for (const task of query.unfinished) {',
        to: 'for (let task = 0; task < settings.tasks; task++) {',
      },
    ],
  },
  {
    name: 'tasks-expire-early',
    set: 'closed-gaps',
    about: 'a busy worker drops tasks whose results would still be in time',
    edits: [{ file: 'fan-out.ts', from: 'leftMs: deadlineMs', to: 'leftMs: patienceMs' }],
  },
  {
    name: 'same-worker-again',
    set: 'subtle',
    about: 'a failed task is retried on the same worker',
    edits: [{ file: 'fan-out.ts', from: '(task + attempt) %', to: 'task %' }],
  },
  {
    name: 'error-counts-as-result',
    set: 'practice',
    about: "a worker's error counts as a result of zero, so a wrong total is reported as complete",
    edits: [
      { file: 'fan-out.ts', from: "query === undefined || field(body, 'outcome') !== 'ok'", to: 'query === undefined' },
    ],
  },
  {
    name: 'retries-use-one-worker',
    set: 'practice',
    about: 'all retries of a task go to the same worker, so with two neighbouring workers down every result is partial',
    edits: [{ file: 'fan-out.ts', from: 'dispatch(id, query, attempt + 1)', to: 'dispatch(id, query, 1)' }],
  },
  {
    name: 'retries-outlive-query',
    set: 'practice',
    about: 'the missing tasks of a partial query are resent forever, which permanently takes capacity from the workers',
    edits: [{ file: 'fan-out.ts', from: `timers.cancel(\`again \${id}\`);`, to: '' }],
  },
  {
    name: 'duplicate-result-ends-query',
    set: 'practice',
    about:
      'a second result for one task ends the query early with a partial result, although the rest would arrive before the deadline',
    edits: [
      {
        file: 'fan-out.ts',
        from: "if (!isNew && settings.countsOnce) return;\n      query.total += numberField(body, 'value', 0);",
        to: "if (isNew || !settings.countsOnce) query.total += numberField(body, 'value', 0);",
      },
    ],
  },
  {
    name: 'deadline-sees-stale-copy',
    set: 'practice',
    about: 'a partial result has a total of zero, although it lists only some of the tasks as missing',
    edits: [{ file: 'fan-out.ts', from: 'queries.set(id, query);', to: 'queries.set(id, { ...query });' }],
  },
  {
    name: 'error-resends-all-tasks',
    set: 'held-out',
    about:
      'each worker error resends all unfinished tasks at once, so failing workers cause a retry storm that overloads the rest',
    edits: [
      {
        file: 'fan-out.ts',
        from: "if (query === undefined || field(body, 'outcome') !== 'ok') return;",
        to: "if (query === undefined) return;\n      // No need to wait for the timeout if the worker has already failed.\n      if (field(body, 'outcome') !== 'ok') return dispatch(id, query, random.int(1, workers.length));",
      },
    ],
  },
  {
    name: 'queries-share-deadline-timer',
    set: 'held-out',
    about:
      'concurrent queries share one deadline timer, so a query with an unfinished task gets no partial result in time',
    edits: [
      { file: 'fan-out.ts', from: `timers.cancel(\`deadline \${id}\`);`, to: "timers.cancel('deadline');" },
      { file: 'fan-out.ts', from: `timers.set(\`deadline \${id}\`,`, to: "timers.set('deadline'," },
    ],
  },
];
