/** Reads back what the nodes of a finished run have printed. */
import { existsSync, readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { type LogLine, type Trace, traceName } from '../../core/trace/trace.ts';

/** The lines are masked, and on the run's clock. Empty if the run has stored none. @param logs see `RunConfig.logs` */
export function readLogLines(logs: string | undefined): readonly LogLine[] {
  if (logs === undefined || !existsSync(traceName(logs))) return [];
  return (JSON.parse(gunzipSync(readFileSync(traceName(logs))).toString()) as Trace).logs;
}
