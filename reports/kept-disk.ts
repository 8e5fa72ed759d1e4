/** A finding of `crash-states` has its disk beside its history, and replays from there. */
import { dirname, join } from 'node:path';
import type { Anomaly } from '../harness/core/model/verdict.ts';
import { relativePath } from '../harness/core/util/shell.ts';
import type { Finding, RunResult } from '../targets/catalogue/results.ts';
import { pointReplay, storedReplay } from './replay-command.ts';

/** The command that shows an anomaly of a test of points again. */
export const anomalyReplay = (finding: Finding, { replayFile, seed }: RunResult, { disk, point }: Anomaly): string =>
  disk === undefined || replayFile === undefined
    ? pointReplay(finding, seed, point)
    : storedReplay(replayFile, finding);

export const diskLines = ({ folder }: Finding, { replayFile }: RunResult, { disk }: Anomaly): string[] =>
  disk === undefined || replayFile === undefined
    ? []
    : [`disk    ${relativePath(join(dirname(replayFile), disk), folder)}`];
