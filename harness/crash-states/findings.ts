/**
 * Stores findings in the run's history. That history holds the recording and, for each finding, the failed try and a
 * note that describes it. The other tries are not stored.
 */

import type { Recorder } from '../core/history/history.ts';
import type { Controls } from '../core/model/driver.ts';
import { type History, type Json, type Nanos, unknownNode } from '../core/model/types.ts';
import { type Anomaly, type Checker, invalid, valid } from '../core/model/verdict.ts';
import { asserted } from '../core/util/asserted.ts';
import { defined } from '../core/util/defined.ts';
import { copyPart } from './histories.ts';
import { pictureOf } from './picture.ts';
import type { RealTry } from './real.ts';
import type { Outage, StoreRun } from './session.ts';

export const testName = 'crash-states';
const findingNote = 'crash-state';

/** The data of a finding's note. A replay needs only this and the kept disk. */
export interface StoredFinding {
  readonly anomaly: Anomaly;
  /** When its try began, in the run's history. */
  readonly from: Nanos;
  readonly crashedAt: Nanos;
  readonly outage: Outage;
  readonly maxSize: number;
}

/** A finding that needs no crash has only its anomaly. */
type FindingNote = StoredFinding | Pick<StoredFinding, 'anomaly'>;

export const findingsIn = ({ events }: History): FindingNote[] =>
  events.filter(({ name }) => name === findingNote).map(({ data }) => data as unknown as FindingNote);

/** Fails the run if its history has the note of a finding. */
export const confirmedFindings: Checker = {
  name: testName,
  check(history) {
    const anomalies = findingsIn(history).map(({ anomaly }) => anomaly);
    if (anomalies[0] !== undefined) return invalid(testName, anomalies, anomalies[0].because);
    return valid(testName, 'no crash state failed on a real file system');
  },
};

/** Appends a session's history to the run's history, except for the requests to stubs, which the run already has. */
export function appendHistory(recorder: Recorder, history: History): void {
  const events = history.events.filter(({ node }) => node !== unknownNode);
  copyPart(recorder, { ...history, events }, { from: 0, to: history.endedAt });
}

/** Reports a try that failed on a real file system, with the crash and the steps that led to it. */
export function reportReal(
  run: StoreRun,
  real: RealTry,
  names: { readonly id: string; readonly point: string },
): Promise<Anomaly> {
  const { anomaly } = asserted(real.failure, 'only a failed try is reported');
  const recovery = real.passesSecondStart ? ' A second start worked, and no data was lost.' : '';
  const because = `${anomaly.because}${recovery} This happened on ${real.fileSystem}, with ${real.past.outage.what}.`;
  return report(run, real, { ...anomaly, ...names, because, reproduction: pictureOf(real) });
}

/** Keeps the disk and the history of a failed try. Resolves to the anomaly as `addFinding` has stored it. */
export async function report(
  { node, controls, maxSize }: StoreRun,
  { history, past, disk }: Pick<RealTry, 'history' | 'past' | 'disk'>,
  found: Anomaly,
): Promise<Anomaly> {
  const { crashedAt, outage } = past;
  const kept = await node.keep(disk);
  const because =
    kept === undefined ? `${found.because} The disk is not kept, because it holds a secret.` : found.because;
  const from = Math.min(...history.events.map(({ at }) => at));
  const anomaly = { ...found, because, ...defined({ disk: kept }) };
  return addFinding(controls, history, { anomaly, from, crashedAt, outage, maxSize });
}

/**
 * Adds a finding and its history to the run's history. Returns the stored anomaly, in which secrets are masked and the
 * indices of operations refer to the run's history.
 */
export function addFinding({ recorder, cluster, mask }: Controls, history: History, note: FindingNote): Anomaly {
  const earlierOperations = recorder.soFar().operations.length;
  const anomaly: Anomaly = {
    ...note.anomaly,
    because: mask(note.anomaly.because),
    operations: note.anomaly.operations.map((index) => earlierOperations + index),
  };
  appendHistory(recorder, history);
  recorder.event({
    at: cluster.now(),
    node: unknownNode,
    kind: 'note',
    name: findingNote,
    data: { ...note, anomaly } as unknown as Json,
  });
  return anomaly;
}
