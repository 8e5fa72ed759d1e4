/** Bugs that clients could not see until the workers' request logs were checked. */
// biome-ignore-all lint/suspicious/noTemplateCurlyInString: the strings are source code
import { type Bug, oneEdit } from '../bug.ts';

export const fanOut: readonly Bug[] = [
  oneEdit('queries-share-retry-timer', 'each new query cancels the retries of the previous one', {
    file: 'fan-out.ts',
    from: 'timers.set(`again ${id}`',
    to: "timers.set('again'",
  }),
  oneEdit('finished-tasks-resent', 'one slow task makes the workers repeat all tasks of its query', {
    file: 'fan-out.ts',
    from: 'for (const task of query.unfinished) {',
    to: 'for (let task = 0; task < settings.tasks; task++) {',
  }),
  oneEdit('tasks-expire-early', 'a busy worker drops tasks whose results would still be in time', {
    file: 'fan-out.ts',
    from: 'leftMs: deadlineMs',
    to: 'leftMs: patienceMs',
  }),
];
