/** Stores a run's calls in its history, up to a limit, and passes them to listeners. */
import type { Calls } from '../../core/faults/cluster.ts';
import type { Recorder } from '../../core/history/history.ts';
import { formatCount } from '../../core/measure/format.ts';
import { type Call, missingCallsNote, type Nanos } from '../../core/model/types.ts';

/** Later calls are not stored. Watching and trapping them still works. */
const limits = { calls: 100_000, characters: 30_000_000 };

export interface CallLog extends Pick<Calls, 'watch'> {
  /** Stores a call that has ended, and tells the listeners. */
  add(call: Call): void;
  store(call: Call): void;
  /** Records in the history why calls are missing. */
  note(text: string): void;
  /** Stores nothing more. */
  stop(reason?: string): void;
  isRecording(): boolean;
  /** Whether `add` would do anything. */
  isNeeded(): boolean;
}

export function createCallLog(
  recorder: Pick<Recorder, 'call' | 'event' | 'header'>,
  now: () => Nanos,
  progress?: (text: string) => void,
): CallLog {
  let isRecording = true;
  const stored = { calls: 0, characters: 0 };
  const listeners = new Set<(call: Call) => void>();
  const note = (text: string): void => {
    if (!isRecording) return;
    progress?.(text);
    const node = recorder.header.nodes[0] ?? '';
    recorder.event({ at: now(), node, kind: 'note', name: missingCallsNote, data: text });
  };
  const stop = (reason?: string): void => {
    if (reason !== undefined) note(reason);
    isRecording = false;
  };
  const store = (call: Call): void => {
    if (!isRecording) return;
    recorder.call(call);
    stored.characters += call.request.length + (call.reply?.length ?? 0);
    if (++stored.calls < limits.calls && stored.characters < limits.characters) return;
    const limit = `${formatCount(limits.calls)} calls or ${limits.characters / 1e6} MB of their text`;
    stop(`Later calls were not recorded: a history holds at most ${limit}.`);
  };
  return {
    add(call) {
      store(call);
      for (const listener of listeners) listener(call);
    },
    store,
    note,
    stop,
    isRecording: () => isRecording,
    isNeeded: () => isRecording || listeners.size > 0,
    watch(listener) {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
  };
}
