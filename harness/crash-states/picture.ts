/** The last file operations before a crash, as lines for a person. */

import { isKill } from '../core/disks/crashes.ts';
import { type FileOperation, filesIn, numbered } from '../core/disks/disk.ts';
import { PageCache } from '../core/disks/page-cache.ts';
import { counted, formatCount } from '../core/measure/format.ts';
import { itemAt, lastItem } from '../core/util/asserted.ts';
import type { RealTry } from './real.ts';
import type { Moment } from './recording.ts';
import { describeStep } from './script.ts';
import { shortPath } from './sites.ts';

/** The numbers of rows. The earlier ones are the last change of a file that is not durable. */
const shown = { last: 10, earlier: 4 };

/** One operation, or several writes in a row to one file. */
interface Row {
  readonly moments: [Moment, ...Moment[]];
  readonly isAtRisk: boolean;
}

/** The first line is the title. */
export function pictureOf({
  recording,
  crash,
  past,
  fileSystem,
  failure,
}: Omit<RealTry, 'disk' | 'history'>): string[] {
  const cache = PageCache.after(recording.trace);
  const rows = rowsOf(recording.moments, ({ count }) => !isKill(crash) && !cache.isDurable(count - 1));
  const fileOf = ({ moments }: Row) => moments[0].operation.file;
  const earlier = filesIn(cache.names)
    .map((file) => rows.findLastIndex((row) => row.isAtRisk && fileOf(row) === file))
    .filter((position) => position >= 0 && position < rows.length - shown.last)
    .sort((a, b) => b - a)
    .slice(0, shown.earlier);
  const refused = rows.find(({ moments }) => moments[0].operation.written !== undefined);
  if (refused !== undefined) {
    const endOfStep = rows.findLastIndex(({ moments }) => moments[0].step === refused.moments[0].step);
    earlier.push(rows.indexOf(refused), endOfStep);
  }
  const isShown = (position: number): boolean => position >= rows.length - shown.last || earlier.includes(position);

  const cells = rows.flatMap((row, position): [step: string, operation: string, mark: string][] => {
    if (!isShown(position)) return isShown(position - 1) ? [['', '…', '']] : [];
    const { step } = row.moments[0];
    const continuesStep = isShown(position - 1) && rows[position - 1]?.moments[0].step === step;
    const label = continuesStep ? '' : describeStep(recording.history, itemAt(recording.steps, step));
    return [[label, describeRow(row), markOf(row)]];
  });
  const widthOf = (column: 0 | 1): number => Math.max(...cells.map((line) => line[column].length));
  return [
    `The last file operations on ${fileSystem}:`,
    ...cells.map(([step, operation, mark]) =>
      `  ${step.padEnd(widthOf(0))}  ${operation.padEnd(widthOf(1))}  ${mark}`.trimEnd(),
    ),
    `✕ ${past.outage.what}`,
    ...(failure?.followsOwnKill ? ['  then a start, new writes, a kill and another start'] : []),
    `✕ ${failure?.anomaly.because}`,
  ];
}

function rowsOf(moments: readonly Moment[], isAtRisk: (moment: Moment) => boolean): Row[] {
  const rows: Row[] = [];
  const keyOf = (moment: Moment): string =>
    [moment.step, moment.operation.kind, moment.operation.path, moment.operation.written, isAtRisk(moment)].join();
  for (const moment of moments) {
    const last = rows.at(-1);
    const isRepeat =
      last !== undefined && moment.operation.kind === 'write' && keyOf(last.moments[0]) === keyOf(moment);
    if (isRepeat) last.moments.push(moment);
    else rows.push({ moments: [moment], isAtRisk: isAtRisk(moment) });
  }
  return rows;
}

function markOf({ moments, isAtRisk }: Row): string {
  const { written } = moments[0].operation;
  if (written !== undefined) return `disk full: ${counted(written, 'byte')} written`;
  return isAtRisk ? 'not durable' : '';
}

function describeRow({ moments }: Row): string {
  const last = describeOperation(lastItem(moments).operation);
  return moments.length === 1 ? last : `${last}, after ${counted(moments.length - 1, 'other write')}`;
}

function describeOperation({ kind, path, range, names = {}, files }: FileOperation): string {
  const name = path === '.' ? 'the data folder' : shortPath(path);
  const oldPath = Object.keys(names).find((other) => names[other] === null);
  const size = numbered(files)[0]?.[1].size;
  if (kind === 'send') return 'answer sent';
  if (kind === 'sync-all') return 'sync the file system';
  if (kind === 'open') return `create ${name}`;
  if (kind === 'link') return `create the link ${name}`;
  if (kind === 'store') return `change ${name} in memory`;
  if (kind === 'rename' && oldPath !== undefined) return `rename ${shortPath(oldPath)} to ${name}`;
  if (kind === 'truncate' && size !== undefined) return `truncate ${name} to ${counted(size, 'byte')}`;
  if (range !== undefined)
    return `${kind} ${name} (${counted(range.to - range.from, 'byte')} at ${formatCount(range.from)})`;
  return `${kind} ${name}`;
}
