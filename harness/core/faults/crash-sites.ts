/** Names the file operations of an unmodified program, so that the same step of its code has the same name in every run. */
import type { NodeId } from '../model/types.ts';

/** The calls that change a file or a folder, or make it durable. */
export type SiteCall = 'create' | 'write' | 'truncate' | 'allocate' | 'link' | 'rename' | 'remove' | 'sync';

/** A place in a program at which it can be crashed. */
export interface CrashSite {
  /** For example `write of wal/#.log after sync`: the call, the file, and the previous call on that file. */
  readonly name: string;
  readonly call: SiteCall;
}

/** What the watched nodes have done since the last report. */
export interface SiteReport {
  readonly sites: readonly (CrashSite & { readonly calls: number })[];
  /** The number of starts whose first file operations may be missing. */
  readonly lateStarts: number;
}

/** Counts the calls at each crash site, also across restarts. */
export interface SiteWatch {
  report(): Promise<SiteReport>;
  stop(): Promise<void>;
}

/** The place at which a trap has stopped a node. */
export interface ReachedSite {
  readonly node: NodeId;
  /** The name of the site. Absent if the call has none. */
  readonly site?: string | undefined;
}

/** Takes each call of one process in order, with its path in the data folder. That of a rename is the new one. */
export type SiteNamer = (call: SiteCall, path: string) => CrashSite | undefined;

/** @param seesStart If false, the first write or sync of a file has no site, because the call before it is unknown. */
export function createSiteNamer(seesStart: boolean): SiteNamer {
  const lastCalls = new Map<string, SiteCall>();
  // Most calls are on the same file as the one before.
  let last = { path: '', pattern: 'the data folder' };
  return (call, path) => {
    if (path !== last.path) last = { path, pattern: path === '' ? 'the data folder' : patternOf(path) };
    const previous = lastCalls.get(path);
    if (call === 'remove') lastCalls.delete(path);
    else lastCalls.set(path, call);
    const name = `${call} ${call === 'rename' ? 'to' : 'of'} ${last.pattern}`;
    // Earlier calls with this path were on another file.
    if (call === 'create' || call === 'rename') return { name, call };
    if (previous !== undefined) return { name: `${name} after ${previous}`, call };
    const isRepeated = call === 'write' || call === 'sync';
    return isRepeated && !seesStart ? undefined : { name, call };
  };
}

export class SiteCounter {
  lateStarts = 0;
  readonly #sites = new Map<string, SiteReport['sites'][number]>();

  add(site: CrashSite): void {
    this.#sites.set(site.name, { ...site, calls: (this.#sites.get(site.name)?.calls ?? 0) + 1 });
  }

  /** Starts again from zero. */
  report(): SiteReport {
    const report = { sites: [...this.#sites.values()], lateStarts: this.lateStarts };
    this.#sites.clear();
    this.lateStarts = 0;
    return report;
  }
}

/** In lower case, upper case or camel case. */
const word = /^([a-z]+|[A-Z]+|([a-z]{2,})?([A-Z][a-z]{2,})+)$/;
const hexadecimal = /^[a-f]{4,}$/i;

/** Replaces numbers and random parts with `#`. */
const patternOf = (path: string): string =>
  path
    .replace(/[a-z\d]+/gi, (part) => (word.test(part) && !hexadecimal.test(part) ? part : '#'))
    .replace(/#([-_]+#)+/g, '#');
