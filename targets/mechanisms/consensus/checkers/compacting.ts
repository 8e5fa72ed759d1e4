/** When a snapshot is taken or taken over, and what of the log goes with it (Raft paper 7, figure 13). */

import type { Install } from '../messages.ts';
import { isFromLeader, type Move, type Rule, type Surroundings, sentOf, termAt } from './move.ts';
import { isSegment } from './syncing.ts';

export function compacting({ settings, demand }: Surroundings, isIdle: () => boolean): Rule {
  /** The snapshot that is being written: the leader's, or one of its own. */
  let writing: Install | 'own' | undefined;
  let unanswered = 0;
  /** The last entry that this process has written to each segment, in the order of the segments. */
  const segments = new Map<string, number>();
  /** What earlier processes have written is gone. */
  let isKnown = false;
  return (move) => {
    const { heard, before, state, disk } = move;
    demand(
      state.snapshot >= before.snapshot && state.firstIndex <= state.snapshot + 1,
      'the newest snapshot covers all that is cut from the log',
    );
    if (state === before) isKnown = state.lastIndex === 0;
    if (state.snapshot > before.snapshot) done(move);
    const begins = disk.some(({ operation, file }) => operation === 'append' && !isSegment(file));
    if (heard?.type === 'install') install(move, heard, begins);
    else if (begins || state.applied > before.applied) {
      const isDue = settings.compaction && state.applied - state.snapshot >= settings.snapshotThreshold;
      demand(
        begins === (isDue && writing === undefined && state.durable >= state.applied),
        'a snapshot is taken just when the threshold is reached, of what is durable, one at a time',
      );
      if (begins) writing = 'own';
    }
    if (disk.length > 0) files(move);
    if (unanswered > 0 && move.sent.some(({ body }) => body.type === 'install-reply' && body.match >= unanswered))
      unanswered = 0;
    if (!isIdle()) return;
    demand(writing === undefined && unanswered === 0, 'a snapshot that is begun is ended, and the leader told');
    const [oldest = 0] = segments.values();
    demand(segments.size < 2 || oldest > state.snapshot || !isKnown, 'segments that a snapshot covers are removed');
  };

  function install(move: Move, message: Install, begins: boolean): void {
    const { before } = move;
    const isNews = isFromLeader(move) && message.image.index > before.commit;
    demand(
      begins === (isNews && writing === undefined),
      'the leader’s snapshot is taken just where it is ahead, one at a time',
    );
    if (!isNews && writing === undefined)
      demand(sentOf(move, 'install-reply') !== undefined, 'a snapshot that is of no use is answered at once');
    if (!begins) return;
    writing = message;
    unanswered = message.image.index;
  }

  function done({ before, state }: Move): void {
    if (typeof writing !== 'object') {
      demand(
        state.firstIndex === Math.max(before.firstIndex, state.snapshot - settings.snapshotTrailing + 1),
        'as many entries are kept behind a snapshot as the setting says',
      );
    } else {
      const { index, term } = writing.image;
      const fits = index <= before.commit || termAt(before, index) === term;
      demand(state.commit === Math.max(before.commit, index), 'what the leader’s snapshot covers is committed');
      demand(
        state.lastIndex === (fits ? before.lastIndex : index),
        'the log behind the leader’s snapshot stays just where it fits',
      );
      if (!fits) for (const file of segments.keys()) segments.set(file, 0);
    }
    writing = undefined;
  }

  function files({ before, state, disk }: Move): void {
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
