/** Starts the store on the disks that an earlier run has kept. That needs neither the tracer nor a loop device. */
import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Tried } from '../applications/points/run.ts';
import { createRecorder } from '../core/history/history.ts';
import { unknownNode } from '../core/model/types.ts';
import type { PointInfo, Replayed } from '../core/test/points.ts';
import { defined } from '../core/util/defined.ts';
import { Refusal } from '../core/util/errors.ts';
import { check } from './check.ts';
import { appendHistory, findingsIn, report, type StoredFinding } from './findings.ts';
import { copyPart } from './histories.ts';
import { fullTimeout, type StoreRun } from './session.ts';

export interface KeptPoint extends PointInfo {
  readonly finding: StoredFinding;
  readonly path: string;
}

/** Empty unless each finding has its disk. @throws Refusal if the file of one is missing */
export function keptPointsOf({ history, folder }: Replayed): KeptPoint[] {
  const findings = findingsIn(history);
  if (findings.some(({ anomaly }) => anomaly.disk === undefined)) return [];
  return findings
    .filter((finding) => 'outage' in finding)
    .map((finding) => {
      const { point, id, disk } = finding.anomaly;
      const path = join(folder, basename(String(disk)));
      if (!existsSync(path))
        throw new Refusal(
          `The kept disk \`${path}\` is missing.`,
          'Copy it beside the history, or run the test again.',
        );
      const { nemesis, what } = finding.outage;
      return { id: String(point), action: 'replay', call: String(id), fault: nemesis, window: what, finding, path };
    });
}

export async function tryKept(run: StoreRun, { history }: Replayed, { finding, path }: KeptPoint): Promise<Tried> {
  const { node, controls } = run;
  const { from, crashedAt, outage, maxSize } = finding;
  const disk = await node.load(path).catch(() => {
    throw new Refusal(`\`${path}\` is not a disk that pitchpole has kept.`, 'Run the test again.');
  });
  if (disk === undefined)
    throw new Refusal(
      'The kept disk needs the files that the data folder had before its first start, but they have changed.',
      'Restore them, or run the test again.',
    );
  await node.lay(disk);

  // The operations before the crash are not sent again, but take their time in this run's history.
  const shift = controls.cluster.now() - from;
  const before = createRecorder(controls.recorder.header);
  copyPart(before, history, { from, to: crashedAt }, shift);
  for (const event of before.soFar().events) if (event.node === unknownNode) controls.recorder.event(event);
  while (controls.cluster.now() <= crashedAt + shift) await controls.sleep(crashedAt + shift - controls.cluster.now());

  run.maxSize = maxSize;
  const past = { history: before.soFar(), crashedAt: crashedAt + shift, outage };
  const checked = await check(run, past, fullTimeout(run));
  if (checked.failure === undefined) {
    appendHistory(controls.recorder, checked.history);
    return { holds: true, outcome: 'PASS' };
  }
  const { id, point, reproduction } = finding.anomaly;
  const because = `${checked.failure.anomaly.because} This happened on the disk that was kept from ${outage.what}.`;
  const found = { ...checked.failure.anomaly, because, ...defined({ id, point, reproduction }) };
  const anomaly = await report(run, { ...checked, past, disk }, found);
  return { holds: true, outcome: 'FAIL', because: anomaly.because, finding: anomaly };
}
