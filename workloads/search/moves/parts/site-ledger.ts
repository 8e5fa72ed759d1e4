/** Remembers the crash sites of a run, and chooses the next. The same call during another activity is another site. */
import { sum } from 'es-toolkit';
import type { CrashSite, SiteReport } from '#harness/core/faults/crash-sites';
import { assert } from '#harness/core/util/errors';
import type { Random } from '#harness/core/util/random';

/** What some nodes are doing. Both are only compared. */
export interface Situation {
  readonly target: string;
  readonly activity: string;
}

export interface SiteChoice extends CrashSite {
  /** Which of its calls to hold, from 1. */
  readonly occurrence: number;
}

interface Entry extends CrashSite {
  readonly activity: string;
  /** The targets that have reached it. */
  readonly targets: Set<string>;
  latestCalls: number;
  crashes: number;
  /** How often it was waited for in vain. */
  misses: number;
  /** How often the earlier trials of the search have waited for it. */
  readonly earlier: number;
}

/** The seed can put a site before one that is up to this many times rarer. */
const rotation = 8;

const attemptsAt = ({ crashes, misses, earlier }: Entry): number => crashes + misses + earlier;

export class SiteLedger {
  /** The names of the sites that may be chosen now. Default: all. */
  only: readonly string[] | undefined;
  readonly #entries = new Map<string, Entry>();
  /** By the site's name, over all activities. The sites that only one activity has are thus the rarer ones. */
  readonly #calls = new Map<string, number>();
  readonly #turns = new Map<string, number>();
  readonly #earlier: Readonly<Record<string, number>>;

  /** @param earlier the sum of the `attempts` of earlier trials */
  constructor(earlier: Readonly<Record<string, number>> = {}) {
    this.#earlier = earlier;
  }

  see({ target, activity }: Situation, sites: SiteReport['sites']): void {
    for (const { name, call, calls } of sites) {
      const key = keyOf(activity, name);
      const entry = this.#entries.get(key) ?? {
        name,
        call,
        activity,
        targets: new Set(),
        latestCalls: 0,
        crashes: 0,
        misses: 0,
        earlier: this.#earlier[key] ?? 0,
      };
      entry.targets.add(target);
      entry.latestCalls = calls;
      this.#entries.set(key, entry);
      this.#calls.set(name, this.#callsAt(name) + calls);
    }
  }

  count({ activity }: Situation, name: string, outcome: 'crashes' | 'misses'): void {
    const entry = this.#entries.get(keyOf(activity, name));
    assert(entry !== undefined, `the site ${name} has not been seen`);
    entry[outcome]++;
  }

  /** The situation with the least-tried site. Equal ones take turns, so that one with many sites does not use up the run. */
  takeTurn<Given extends Situation>(situations: readonly Given[], random: Random): Given {
    const ranked = random.shuffle(situations).map((situation) => {
      const key = keyOf(situation.activity, situation.target);
      const turns = this.#turns.get(key) ?? 0;
      const attempts = this.#entriesOf(situation).map(attemptsAt);
      // Without a known site, a turn is a look for one.
      const least = attempts.length === 0 ? turns : Math.min(...attempts);
      return { situation, key, turns, least, total: sum(attempts) };
    });
    const [next] = ranked.sort((a, b) => a.least - b.least || a.total - b.total);
    assert(next !== undefined, 'there is no situation');
    this.#turns.set(next.key, next.turns + 1);
    return next.situation;
  }

  /** One of the least-tried sites, mostly a rare one. A later try may take a later call. */
  choose(situation: Situation, random: Random): SiteChoice | undefined {
    const [next] = this.#entriesOf(situation)
      .map((entry) => ({ ...entry, frequency: this.#callsAt(entry.name) * rotation ** random.unit() }))
      .sort((a, b) => attemptsAt(a) - attemptsAt(b) || a.frequency - b.frequency);
    if (next === undefined) return undefined;
    const { name, call, crashes, earlier, latestCalls } = next;
    return { name, call, occurrence: crashes + earlier === 0 ? 1 : Math.round(latestCalls ** random.unit()) };
  }

  /** The sites that were too rare to come while they were waited for. */
  missed(situation: Situation): CrashSite[] {
    return this.#entriesOf(situation).filter(({ crashes, misses }) => crashes === 0 && misses > 0);
  }

  /** Whether the target has sites that were never waited for, and all of them belong to these activities. */
  hasLeftOnly(target: string, activities: readonly string[]): boolean {
    const left = this.#entriesAt(target).filter((entry) => attemptsAt(entry) === 0);
    return left.length > 0 && left.every(({ activity }) => activities.includes(activity));
  }

  hasSites(target: string): boolean {
    return this.#entriesAt(target).length > 0;
  }

  hasSitesIn(situation: Situation): boolean {
    return this.#entriesOf(situation).length > 0;
  }

  coverage(): { readonly tried: number; readonly seen: number } {
    return { tried: [...this.#entries.values()].filter(({ crashes }) => crashes > 0).length, seen: this.#entries.size };
  }

  /** How often this run has waited for each site. */
  attempts(): Record<string, number> {
    const waitedFor = [...this.#entries].filter(([, { crashes, misses }]) => crashes + misses > 0);
    return Object.fromEntries(waitedFor.map(([key, { crashes, misses }]) => [key, crashes + misses]));
  }

  #callsAt(name: string): number {
    return this.#calls.get(name) ?? 0;
  }

  #entriesOf({ target, activity }: Situation): Entry[] {
    return this.#entriesAt(target).filter(
      (entry) => entry.activity === activity && this.only?.includes(entry.name) !== false,
    );
  }

  /** Targets that have a site in common run the same program, so each may reach the sites of the other. */
  #entriesAt(target: string): Entry[] {
    const all = [...this.#entries.values()];
    const alike = new Set(all.filter(({ targets }) => targets.has(target)).flatMap(({ targets }) => [...targets]));
    return all.filter(({ targets }) => [...targets].some((other) => alike.has(other)));
  }
}

const keyOf = (activity: string, name: string): string => JSON.stringify([activity, name]);
