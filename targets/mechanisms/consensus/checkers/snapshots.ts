/** Rules for taking and installing snapshots, and for compacting the log (Raft paper 7, figure 13). */

import type { Install } from '../messages.ts';
import { isSegment } from './durability.ts';
import { findSent, isFromLeader, type RaftContext, type RaftStep, type Rule, termAt } from './step.ts';

export function snapshotRule({ settings, demand }: RaftContext, isIdle: () => boolean): Rule {
  /** The snapshot being written: one from the leader, or the replica's own. */
  let writing: Install | 'own' | undefined;
  let unanswered = 0;
  /** The last index that this process wrote to each segment, in segment order. */
  const segments = new Map<string, number>();
  /** True once no segments from earlier processes remain. */
  let isKnown = false;
  return (step) => {
    const { received, before, state, disk } = step;
    demand(
      state.snapshot >= before.snapshot && state.firstIndex <= state.snapshot + 1,
      'the latest snapshot covers all compacted entries',
    );
    if (state === before) isKnown = state.lastIndex === 0;
    if (state.snapshot > before.snapshot) done(step);
    const begins = disk.some(({ operation, file }) => operation === 'append' && !isSegment(file));
    if (received?.type === 'install') install(step, received, begins);
    else if (begins || state.applied > before.applied) {
      const isDue = settings.compaction && state.applied - state.snapshot >= settings.snapshotThreshold;
      demand(
        begins === (isDue && writing === undefined && state.durable >= state.applied),
        'a snapshot is taken if and only if the threshold is reached, the entries are durable and none is in progress',
      );
      if (begins) writing = 'own';
    }
    if (disk.length > 0) files(step);
    if (unanswered > 0 && step.sent.some(({ body }) => body.type === 'install-reply' && body.match >= unanswered))
      unanswered = 0;
    if (!isIdle()) return;
    demand(writing === undefined && unanswered === 0, 'every snapshot completes, and an installed one is acknowledged');
    const [oldest = 0] = segments.values();
    demand(segments.size < 2 || oldest > state.snapshot || !isKnown, 'segments that a snapshot covers are removed');
  };

  function install(step: RaftStep, message: Install, begins: boolean): void {
    const { before } = step;
    const isAhead = isFromLeader(step) && message.image.index > before.commit;
    demand(
      begins === (isAhead && writing === undefined),
      "the leader's snapshot is installed if and only if it is ahead and none is in progress",
    );
    if (!isAhead && writing === undefined)
      demand(findSent(step, 'install-reply') !== undefined, 'an outdated snapshot is answered immediately');
    if (!begins) return;
    writing = message;
    unanswered = message.image.index;
  }

  function done({ before, state }: RaftStep): void {
    if (typeof writing !== 'object') {
      demand(
        state.firstIndex === Math.max(before.firstIndex, state.snapshot - settings.snapshotTrailing + 1),
        'compaction keeps `snapshotTrailing` entries before the snapshot index',
      );
    } else {
      const { index, term } = writing.image;
      const fits = index <= before.commit || termAt(before, index) === term;
      demand(state.commit === Math.max(before.commit, index), 'an installed snapshot advances the commit index');
      demand(
        state.lastIndex === (fits ? before.lastIndex : index),
        'entries after an installed snapshot are kept if and only if the log matches it',
      );
      if (!fits) for (const file of segments.keys()) segments.set(file, 0);
    }
    writing = undefined;
  }

  function files({ before, state, disk }: RaftStep): void {
    const hasEntries =
      state.snapshot === before.snapshot &&
      (state.lastIndex !== before.lastIndex || state.lastTerm !== before.lastTerm);
    for (const { operation, file } of disk) {
      if (!isSegment(file)) continue;
      const last = segments.get(file) ?? 0;
      if (operation === 'append') segments.set(file, Math.max(last, hasEntries ? state.lastIndex : 0));
      if (operation !== 'remove') continue;
      demand(last <= state.snapshot, 'a segment is removed only when a snapshot covers it');
      if (segments.delete(file)) isKnown = true;
    }
  }
}
