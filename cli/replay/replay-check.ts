/** Tells whether the replay of a real system is still the run that was recorded. Its variables, images or code may have changed. */

import { differences, recordedFindings } from '../../controller/results/provenance.ts';
import { stoppedSpin } from '../../harness/core/faults/caveats.ts';
import { isOfOtherRelease } from '../../harness/core/model/release.ts';
import { isSystem } from '../../harness/core/model/target-kinds.ts';
import type { History, HistoryHeader, Provenance } from '../../harness/core/model/types.ts';
import { mergeVariables } from '../../harness/core/util/secrets.ts';
import type { Origin } from '../../harness/run/replay.ts';
import type { FullRunResult } from '../../harness/run/run.ts';
import type { Finding } from '../../targets/catalogue/results.ts';
import { variantOf } from '../../targets/catalogue/tests.ts';

export interface ReplayCheckOptions {
  /** The folder of all runs. */
  readonly root: string;
  readonly origin: Origin;
  /** Undefined if the run is replayed from its seed. */
  readonly stored: History | undefined;
  /** The flags of the replay command, as a finding records them. */
  readonly flags: readonly string[];
  /** The user has changed the load or the faults of the stored history. */
  readonly isChanged: boolean;
  /** What a finding would record, if that is more than the header has. */
  readonly provenance: Provenance | undefined;
  log(text: string): void;
}

export interface ReplayCheck {
  /** Call it with each line of the history. The first one is the header, which is complete before anything starts. */
  onLine(line: string): void;
  /** Returns all differences, one sentence each. */
  end(run: FullRunResult): readonly string[];
}

const otherRelease = 'probably because another release stored it';
const cutShort = 'the stored history was cut short, so it lacks the end of its run';
const spin = 'probably because the simulator had to stop a spinning thread after real time';
const causes = "because the application's code, its packages, its environment, a server or Node.js has changed";

export function createReplayCheck(options: ReplayCheckOptions): ReplayCheck {
  const { root, origin, stored, provenance, log } = options;
  const found: string[] = [];
  const report = (all: readonly string[]): void => {
    found.push(...all);
    for (const difference of all) log(`This replay differs from the recorded run: ${difference}.`);
  };
  const isReal = isSystem(origin.target);
  const findings = isReal && stored === undefined ? recordedFindings(root, origin.pattern.id, origin.seed) : [];
  let hasHeader = false;
  return {
    onLine(line) {
      if (hasHeader || !isReal) return;
      hasHeader = true;
      const header = JSON.parse(line) as HistoryHeader;
      const all =
        stored === undefined
          ? findings.map((finding) => differences(finding.provenance ?? {}, provenance ?? header))
          : [differences(comparable(stored.header, header), comparable(header, stored.header))];
      if (all.every((list) => list.length > 0)) report(all[0] ?? []);
    },
    end(run) {
      // Only the simulator promises the same run, and a known difference explains the rest.
      if (run.history.header.programs !== true || run.interrupted || found.length > 0) return found;
      const isSame =
        stored === undefined
          ? hasRecordedHash(findings, run, options)
          : options.isChanged || isSameHistory(stored, run.history);
      const hasSpun = run.history.events.some(({ data }) => data === stoppedSpin);
      const otherwise = hasSpun ? spin : causes;
      const cause = stored !== undefined && isOfOtherRelease(stored.header) ? otherRelease : otherwise;
      if (!isSame) report([stored?.complete === false ? cutShort : `it is another execution, ${cause}`]);
      return found;
    },
  };
}

/** Only a header from containers has the variables that the config file reads, so their absence in the simulator is no difference. */
const comparable = (header: HistoryHeader, other: HistoryHeader): Provenance =>
  header.world === 'sim' && other.world !== 'sim' ? { ...header, ...mergeVariables([other, header]) } : header;

/** True as well if no comparable run was recorded. */
function hasRecordedHash(
  findings: readonly Finding[],
  run: FullRunResult,
  { origin, flags }: ReplayCheckOptions,
): boolean {
  const hashes = findings
    .filter((finding) => finding.world === 'sim' && (finding.flags ?? []).join(' ') === flags.join(' '))
    .flatMap(({ tests }) => tests.filter(({ test, search }) => test.name === origin.test.name && search === undefined))
    .flatMap(({ shown, buggy }) => (variantOf(origin.test) === 'fixed' ? shown : buggy?.shown) ?? [])
    .filter(({ seed }) => seed === run.seed)
    .map(({ hash }) => hash);
  return hashes.length === 0 || hashes.includes(run.hash);
}

/** True as well if the stored history comes from containers. Times are in nanoseconds, so nearly any difference shows. */
const isSameHistory = (stored: History, replayed: History): boolean =>
  stored.header.programs !== true || textOf(stored) === textOf(replayed);

const textOf = ({ operations, endedAt }: History): string =>
  JSON.stringify([
    endedAt,
    operations.map(({ calledAt, returnedAt, completion }) => [calledAt, returnedAt, completion]),
  ]);
