/** Bugs in stream processing that were once missed, or found only by white-box rules. */
import { type Bug, oneEdit } from '../bug.ts';

export const stream: readonly Bug[] = [
  oneEdit('idle-never-reset', 'after one idle period, every window is emitted before the watermark passes it', {
    file: 'processor.ts',
    from: 'idle + 1 : 0',
    to: 'idle + 1 : idle',
  }),
  oneEdit(
    'correction-has-no-timer',
    'a correction of a closed window is never emitted if the processor restarts first',
    { file: 'processor.ts', from: 'if (settings.savesTimers)', to: 'if (settings.savesTimers && !isClosed(window))' },
  ),
  oneEdit('result-acknowledged-before-sync', 'the sink acknowledges a result that a power failure then erases', {
    file: 'sink.ts',
    from: 'journal?.append(result, () => {',
    to: "if (journal) network.send(from, { kind: 'stored', start, offset }); journal?.append(result, () => {",
  }),
  oneEdit('recovered-result-acknowledged', 'a restarted sink acknowledges a recovered result before it is durable', {
    file: 'sink.ts',
    from: 'journal?.append(result, () => {',
    to: "if ((windows.get(start)?.offset ?? -1) >= offset) return network.send(from, { kind: 'stored', start, offset }); journal?.append(result, () => {",
  }),
];
