import type { Bug } from '../bug.ts';

export const bugs: readonly Bug[] = [
  {
    name: 'idle-never-reset',
    set: 'closed-gaps',
    about: 'after one idle period, every window is emitted before the watermark passes it',
    edits: [{ file: 'processor.ts', from: 'idle + 1 : 0', to: 'idle + 1 : idle' }],
  },
  {
    name: 'correction-has-no-timer',
    set: 'closed-gaps',
    about: 'a correction of a closed window is never emitted if the processor restarts first',
    edits: [
      { file: 'processor.ts', from: 'if (settings.savesTimers)', to: 'if (settings.savesTimers && !isClosed(window))' },
    ],
  },
  {
    name: 'result-acknowledged-before-sync',
    set: 'closed-gaps',
    about: 'the sink acknowledges a result that a power failure then erases',
    edits: [
      {
        file: 'sink.ts',
        from: 'journal?.append(result, () => {',
        to: "if (journal) network.send(from, { kind: 'stored', start, offset }); journal?.append(result, () => {",
      },
    ],
  },
  {
    name: 'recovered-result-acknowledged',
    set: 'closed-gaps',
    about: 'a restarted sink acknowledges a recovered result before it is durable',
    edits: [
      {
        file: 'sink.ts',
        from: 'journal?.append(result, () => {',
        to: "if ((windows.get(start)?.offset ?? -1) >= offset) return network.send(from, { kind: 'stored', start, offset }); journal?.append(result, () => {",
      },
    ],
  },
  {
    name: 'any-version-stored',
    set: 'subtle',
    about: "the sink's acknowledgement of an older window result counts for the newest one",
    edits: [{ file: 'processor.ts', from: '    if (windows.get(start)?.offset !== version) return;\n', to: '' }],
  },
  {
    name: 'older-result-wins',
    set: 'subtle',
    about: 'the sink keeps the window result that arrives last',
    edits: [
      { file: 'sink.ts', from: '    if (known !== undefined && known.offset > result.offset) return;\n', to: '' },
    ],
  },
  {
    name: 'boundary-event-in-two-windows',
    set: 'practice',
    about: 'an event exactly on a window boundary is counted in both windows',
    edits: [{ file: 'windowing.ts', from: 'start + windowMs > event.at', to: 'start + windowMs >= event.at' }],
  },
  {
    name: 'old-barrier-accepted',
    set: 'practice',
    about: 'a late response for an earlier barrier counts its events twice and skips those of the current one',
    edits: [{ file: 'processor.ts', from: 'message.barrier !== barrier', to: 'message.barrier > barrier' }],
  },
  {
    name: 'barrier-served-before-sync',
    set: 'practice',
    about:
      'a source serves a barrier that a power failure then erases, so later events land before it and are never counted',
    edits: [
      {
        file: 'source.ts',
        from: 'void =>\n    journal?.append(record, () => {\n      apply(record);\n      done();\n    });',
        to: 'void => { if (journal === undefined) return; apply(record); journal.append(record, done); };',
      },
    ],
  },
  {
    name: 'result-versions-restart-at-zero',
    set: 'practice',
    about:
      'a restarted processor numbers its results from zero, so the sink discards corrections to windows that it has already stored and their sums stay too low',
    edits: [{ file: 'processor.ts', from: "state.set('offset', ++offset);", to: 'offset++;' }],
  },
  {
    name: 'old-ack-clears-timer',
    set: 'practice',
    about:
      'an acknowledgement of an older result clears the timer of a window, so the sink never gets the corrected sum',
    edits: [
      {
        file: 'processor.ts',
        from: '({ start, offset: version }: Stored): void => {\n    if (windows.get(start)?.offset !== version) return;',
        to: '({ start }: Stored): void => {\n    if (!due.has(start)) return;',
      },
    ],
  },
  {
    name: 'source-trims-before-checkpoint',
    set: 'held-out',
    about:
      'a source frees events after one checkpoint interval, so a processor that restores an older checkpoint loses them',
    edits: [
      { file: 'source.ts', from: '{ fetch }: Settings', to: '{ fetch, checkpointEvery }: Settings' },
      {
        file: 'source.ts',
        from: '      const { barrier } = body as Fetch;',
        to: '      const { barrier } = body as Fetch;\n      // Events from a whole checkpoint interval ago are in a checkpoint by now.\n      if (closed[barrier - checkpointEvery] !== undefined) closed[barrier - checkpointEvery] = [];',
      },
    ],
  },
  {
    name: 'stored-window-evicted',
    set: 'held-out',
    about: 'a window is dropped once the sink has stored it, so a late event replaces its sum instead of adding to it',
    edits: [
      {
        file: 'processor.ts',
        from: '    due.delete(start);',
        to: `    due.delete(start);\n    windows.delete(start);\n    state.set(\`window \${start}\`, undefined);`,
      },
    ],
  },
];
