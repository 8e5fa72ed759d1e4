/**
 * Pages on a disk that change together or not at all. What a transaction changes is logged as whole pages, as SQLite does it; the pages
 * themselves follow at the next checkpoint. Whatever a crash leaves half done there stands whole in the log.
 */
import type { Disk } from '../../../harness/core/model/node.ts';
import type { Json } from '../../../harness/core/model/types.ts';
import { durably } from '../parts/journal.ts';
import { logFile, logsOn, openLog, readLog } from '../parts/write-ahead-log.ts';
import { DamagedPage, pageBytes, readPages, sealPage } from './page-format.ts';

export type PageNumber = number;
export type Changes = ReadonlyMap<PageNumber, Json>;

export interface Pages {
  /** Undefined where nothing was ever written; throws `DamagedPage` where that can no longer be read. */
  read(page: PageNumber): Json | undefined;
  /** All of them, or after a crash none. `durable` runs when they, and all before them, would survive a power failure. */
  commit(changes: Changes, durable: () => void): void;
  /** Runs `action` when all that was committed before is durable. */
  settled(action: () => void): void;
  /** How many there are, in use or free. */
  count(): number;
}

export interface PageOptions {
  /** Without it the pages are written to their places at once. */
  readonly writeAheadLog: boolean;
  readonly checkpointEvery: number;
}

const file = 'pages';
/** Without the first page nobody finds any other: it stands twice, and nothing else is ever put into the second. */
const copyOfFirst: PageNumber = 1;

export function openPages(disk: Disk, { writeAheadLog, checkpointEvery }: PageOptions, ready: () => void): Pages {
  const pages = readPages(disk.read(file));
  // At once, or the next damage finds a single copy. The checkpoint with which the log begins syncs it.
  for (const [place, other] of [
    [0, copyOfFirst],
    [copyOfFirst, 0],
  ] as const) {
    const copy = pages.get(other);
    if (!(pages.get(place) instanceof DamagedPage) || copy === undefined || copy instanceof DamagedPage) continue;
    pages.set(place, copy);
    disk.write(file, place * pageBytes, sealPage(copy));
  }
  /** Not yet in their places for certain. What an earlier process could not sync is among them, and so is written again. */
  const dirty = new Set<PageNumber>();
  let whole = true;
  for (const number of logsOn(disk)) {
    const found = readLog(disk, number);
    whole &&= found.whole;
    for (const [page, content] of found.records.flat() as unknown as readonly (readonly [PageNumber, Json])[]) {
      pages.set(page, content);
      dirty.add(page);
    }
  }

  const checkpoint = (_next: number, done: () => void): void => {
    for (const page of dirty)
      for (const place of page === 0 ? [0, copyOfFirst] : [page])
        disk.write(file, place * pageBytes, sealPage(pages.get(page) as Json));
    dirty.clear();
    disk.append(file, new Uint8Array());
    disk.sync(
      file,
      durably(() => {
        for (const number of logsOn(disk)) disk.remove(logFile(number));
        done();
      }),
    );
  };
  const log = openLog(disk, { checkpointEvery, checkpoint }, ready);

  return {
    read(page) {
      const content = whole ? pages.get(page) : new DamagedPage('the log is damaged');
      if (content instanceof DamagedPage) throw content;
      return content;
    },
    commit(changes, then) {
      for (const [page, content] of changes) pages.set(page, content);
      if (writeAheadLog) {
        for (const page of changes.keys()) dirty.add(page);
        log.append([...changes] as unknown as Json, then);
        return;
      }
      for (const [page, content] of changes) disk.write(file, page * pageBytes, sealPage(content));
      disk.sync(
        file,
        durably(() => log.append([], then)),
      );
    },
    settled: log.settled,
    count: () => pages.size,
  };
}
