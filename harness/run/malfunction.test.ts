import { expect, test } from 'vitest';
import { excludingMalfunction, malfunctionNote } from '../core/faults/malfunction.ts';
import { createRecorder } from '../core/history/history.ts';
import { type History, type HistoryHeader, noRecoveryNote } from '../core/model/types.ts';
import { type Anomaly, invalid, valid } from '../core/model/verdict.ts';
import { createSealableRecorder } from './recovery/sealable-recorder.ts';

/** A write from 10 to 20, a read from 30 to 40, and a recovery check that begins at 50 and fails. */
function historyWithMalfunction(at: number): History {
  const { recorder, seal } = createSealableRecorder(createRecorder({} as HistoryHeader));
  for (const [action, calledAt] of Object.entries({ write: 10, read: 30 })) {
    const index = recorder.invoke({ action, input: null }, 0, 'n1', calledAt, 'main');
    recorder.complete(index, { type: 'ok', output: null }, calledAt + 10);
  }
  seal(50);
  recorder.event({ at, node: 'n1', kind: 'note', name: malfunctionNote, data: 'the fault agent exited' });
  recorder.event({ at: 50, node: 'n1', kind: 'note', name: noRecoveryNote });
  return recorder.end(70);
}

function anomaliesIn({ operations, events }: History): Anomaly[] {
  const anomalies: Anomaly[] = [{ name: 'undated', because: '', operations: [] }];
  // It names only the write, although it takes the read to see it.
  if (operations[1]?.completion.type === 'ok')
    anomalies.push({ name: 'lost-write', because: '', operations: [0], at: 20 });
  for (const { name, at } of events)
    if (name === noRecoveryNote) anomalies.push({ name, because: '', operations: [], at });
  return anomalies;
}

test.each([
  [25, 'unknown', []],
  [35, 'unknown', []],
  [45, 'invalid', ['lost-write']],
  [60, 'invalid', ['lost-write']],
])('after a malfunction at %i, the verdict is %s with %j', (at, validity, names) => {
  const [verdict, other] = excludingMalfunction(historyWithMalfunction(at), (history) => [
    invalid('model', anomaliesIn(history), ''),
    valid('other', ''),
  ]);
  expect([verdict?.valid, verdict?.anomalies.map(({ name }) => name), other?.valid]).toEqual([
    validity,
    names,
    'valid',
  ]);
});
