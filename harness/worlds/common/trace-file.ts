/** Writes a trace piece by piece. As one text, that of a long run would take more memory than all of its records. */
import { appendFileSync, rmSync, writeFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import type { LogLine, Trace, TracedRequest } from '../../core/trace/trace.ts';
import { isDiskFull } from '../../core/util/errors.ts';

/** A trace whose records may be made while it is written. */
interface LazyTrace extends Omit<Trace, 'requests' | 'logs'> {
  readonly requests: Iterable<TracedRequest>;
  readonly logs: Iterable<LogLine>;
}

/** In characters. */
const pieceLength = 500_000;

/** A full disk costs the trace, but does not fail the run. */
export function writeTrace(file: string, trace: LazyTrace): void {
  try {
    writeFileSync(file, '');
    // A gzip file may have several members, which are read as one text (RFC 1952, section 2.2).
    for (const piece of inPieces(jsonOfTrace(trace))) appendFileSync(file, gzipSync(piece, { level: 1 }));
  } catch (error) {
    if (!isDiskFull(error)) throw error;
    rmSync(file, { force: true });
  }
}

function* jsonOfTrace({ requests, logs, ...others }: LazyTrace): Iterable<string> {
  yield '{';
  for (const [name, value] of Object.entries(others)) yield `"${name}":${JSON.stringify(value)},`;
  yield '"requests":';
  yield* jsonOfList(requests);
  yield ',"logs":';
  yield* jsonOfList(logs);
  yield '}';
}

function* jsonOfList(records: Iterable<object>): Iterable<string> {
  yield '[';
  let separator = '';
  for (const record of records) {
    yield separator + JSON.stringify(record);
    separator = ',';
  }
  yield ']';
}

function* inPieces(texts: Iterable<string>): Iterable<string> {
  let piece = '';
  for (const text of texts) {
    if (piece.length >= pieceLength) {
      yield piece;
      piece = '';
    }
    piece += text;
  }
  yield piece;
}
