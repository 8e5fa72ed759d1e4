/**
 * Keeps the recovery check out of the history. Checkers take the final reads for the last word, so a write after them would
 * look lost.
 */
import { caveatNote, doubtNote } from '../../core/faults/caveats.ts';
import { clientErrorNote, malfunctionNote } from '../../core/faults/malfunction.ts';
import { createRecorder, type Recorder } from '../../core/history/history.ts';
import { processCrashNote } from '../../core/measure/deaths.ts';
import { invariantNote, type Nanos, type NodeEvent, noRecoveryNote, type Operation } from '../../core/model/types.ts';
import { assertionNote, sanitizerNote } from '../../core/self-checks/collector.ts';
import { witnessNote } from '../../core/test/witnesses.ts';

export interface SealableRecorder {
  /** Use this recorder instead of the wrapped one. */
  readonly recorder: Recorder;
  /** From `at` on, only failures reach the history. Returns a live view of the operations that are kept out of it. */
  seal(at: Nanos): readonly Operation[];
}

const failureNotes = [invariantNote, noRecoveryNote, processCrashNote, sanitizerNote];
const limitingNotes = [witnessNote, malfunctionNote, clientErrorNote, caveatNote, doubtNote];

const isFailure = ({ kind, name = '', data }: NodeEvent): boolean =>
  kind === 'crashed' || failureNotes.includes(name) || (name === assertionNote && Object(data).state === 'broken');

export function createSealableRecorder(inner: Recorder): SealableRecorder {
  /** `offset` tells the indices of later operations from those in the history. */
  let sealed: { readonly at: Nanos; readonly offset: number; readonly later: Recorder } | undefined;
  return {
    seal(at) {
      sealed = { at, offset: inner.soFar().operations.length, later: createRecorder(inner.header) };
      return sealed.later.soFar().operations;
    },
    recorder: {
      ...inner,
      invoke: (invocation, process, node, at, phase, due) =>
        (sealed?.offset ?? 0) + (sealed?.later ?? inner).invoke(invocation, process, node, at, phase, due),
      complete(index, completion, at) {
        if (sealed === undefined) inner.complete(index, completion, at);
        else if (index >= sealed.offset) sealed.later.complete(index - sealed.offset, completion, at);
      },
      observe(observation) {
        if (sealed === undefined) inner.observe(observation);
      },
      event(event) {
        if (sealed === undefined || event.at <= sealed.at || isFailure(event)) inner.event(event);
        // The result of the recovery check has the time of its start too.
        else if (limitingNotes.includes(event.name ?? '')) inner.event({ ...event, at: sealed.at });
      },
      message(message) {
        if (sealed === undefined) inner.message(message);
      },
      end: (at) => inner.end(sealed?.at ?? at),
    },
  };
}
