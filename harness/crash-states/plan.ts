/** Turns a recording into states, and those into points. A state has no disk until it is tried, so it takes little memory. */

import { createHash } from 'node:crypto';
import { type Crash, crashesAt, diskAfter, isKill, isTorn } from '../core/disks/crashes.ts';
import { type Content, type Disk, numbered, pageSize, pathOfFile } from '../core/disks/disk.ts';
import { PageCache } from '../core/disks/page-cache.ts';
import type { PointInfo } from '../core/test/points.ts';
import { asserted, itemAt } from '../core/util/asserted.ts';
import { groupsOf } from '../core/util/groups.ts';
import { memoized } from '../core/util/memoized.ts';
import type { Random } from '../core/util/random.ts';
import type { Store } from '../service/contracts/store.ts';
import { isInFirstStart, type Moment, type Recording } from './recording.ts';
import { invocationOf } from './script.ts';
import { type Sites, sitesOf } from './sites.ts';

export interface State {
  readonly moment: Moment;
  /** `disk-full` refuses the operation of the moment. */
  readonly crash: Crash | { readonly kind: 'disk-full' };
  /** The kind of the crash with its file, such as `power-without:wal/N.log`. */
  readonly label: string;
}

export interface CrashState {
  readonly moment: Moment;
  readonly crash: Crash;
}

/** The states with the same action, file operation and crash. */
export interface StatePoint extends PointInfo {
  readonly states: readonly [State, ...State[]];
}

export const isCrashState = (state: State): state is State & CrashState => state.crash.kind !== 'disk-full';

/**
 * In the order in which to try them.
 *
 * @param pause is awaited now and then, since a large trace takes seconds
 */
export async function plan(
  recording: Recording,
  survives: Store['survives'],
  random: Random,
  pause: () => Promise<void>,
): Promise<StatePoint[]> {
  const { trace, steps, history, moments } = recording;
  const sites = sitesOf(trace);
  const cache = new PageCache(trace.initial);
  const distinct = new DistinctStates();
  const fullDisks: State[] = [];
  for (const [position, moment] of moments.entries()) {
    if (position % 16 === 0) await pause();
    for (const operation of trace.operations.slice(cache.operations.length, moment.count)) cache.apply(operation);
    for (const crash of crashesAt(cache).filter((one) => survives === 'power-loss' || isKill(one)))
      distinct.add({ moment, crash, label: labelOf(crash, cache, sites) }, digestOf(diskAfter(cache, crash)));
    if (takesSpace(moment, cache) && !isInFirstStart(moment))
      fullDisks.push({ moment, crash: { kind: 'disk-full' }, label: 'disk-full' });
  }

  const actions = steps.map((step) => invocationOf(history, step).action);
  function infoOf({ moment, crash, label }: State): PointInfo {
    const action = isInFirstStart(moment) ? 'first-start' : itemAt(actions, moment.step);
    const call = `${sites.before(moment.count)}${moment.operation.kind === 'send' ? '+answer' : ''}`;
    return {
      id: `${action}/${call}/${label}`,
      action,
      call,
      fault: crash.kind,
      window: `${label} at ${call} of ${action}`,
    };
  }
  const groups = groupsOf(random.shuffle([...distinct.states(), ...fullDisks]), (state) => infoOf(state).id);
  const points = groups.map(
    (states): StatePoint => ({
      ...infoOf(states[0]),
      states: isCrashState(states[0]) ? diverseFirst(states, recording) : sampleOfFullDisks(states),
    }),
  );
  return inOrder(random.shuffle(points));
}

/** Of the moments of a step at which the same disk can arise, it keeps the one that demands the most of that disk. */
class DistinctStates {
  readonly #byStep = new Map<string, State>();
  readonly #seen = new Set<string>();

  add(state: State & CrashState, digest: string): void {
    const { step, isAnswered } = state.moment;
    const answers = isAnswered ? step + 1 : step;
    // Less is demanded after a tear, and in the first start.
    const whole = `${digest} ${isInFirstStart(state.moment)}`;
    const disk = isTorn(state.crash) ? `${whole} torn` : whole;
    if (this.#seen.has(`${answers} ${whole}`) || this.#seen.has(`${answers} ${disk}`)) return;
    this.#seen.add(`${answers} ${disk}`);
    this.#byStep.set(`${step} ${disk}`, state);
  }

  states = (): Iterable<State> => this.#byStep.values();
}

const hashOf = (value: unknown): string => createHash('sha256').update(JSON.stringify(value)).digest('base64');

const hashOfContent = memoized((content: Content) => hashOf(content));

/** Equal for disks with the same names and contents. */
export function digestOf({ names, files }: Disk): string {
  const entries = Object.keys(names)
    .sort()
    .map((path) => {
      const { mode, uid, gid, target, file } = asserted(names[path], 'a listed path has an entry');
      return [
        path,
        mode,
        uid,
        gid,
        file === undefined ? target : hashOfContent(asserted(files[file], 'the file has a content')),
      ];
    });
  return hashOf(entries);
}

function labelOf(crash: Crash, { names }: PageCache, sites: Sites): string {
  if (!('file' in crash) || crash.kind === 'torn-kill') return crash.kind;
  return `${crash.kind}:${sites.ofFile(crash.file, asserted(pathOfFile(names, crash.file), 'a file with a crash has a name'))}`;
}

function takesSpace({ operation: { kind, file } }: Moment, cache: PageCache): boolean {
  if (file === undefined || (kind !== 'write' && kind !== 'allocate')) return false;
  const { previous, current } = cache.file(file);
  return Math.ceil(current.size / pageSize) > Math.ceil(previous.size / pageSize);
}

/**
 * A full disk needs a run of its own, so a point gets at most three: a random write, the last, which finds the most work half
 * done, and one that is cut short if neither of those is.
 */
function sampleOfFullDisks(states: StatePoint['states']): StatePoint['states'] {
  const last = states.reduce((latest, state) => (state.moment.count > latest.moment.count ? state : latest));
  const chosen: StatePoint['states'] = last === states[0] ? [last] : [states[0], last];
  const cutShort = states.find(isCutShort);
  return cutShort === undefined || chosen.some(isCutShort) ? chosen : [...chosen, cutShort];
}

/** A full disk still takes the bytes that fit into a file's last page. A write that begins a new page leaves nothing behind. */
function isCutShort({ moment }: State): boolean {
  const { kind, range } = moment.operation;
  return kind === 'write' && range !== undefined && range.from % pageSize !== 0;
}

/** A store with one file has few points. A header, a write that grows the file and the last one before a sync still differ. */
function diverseFirst(states: StatePoint['states'], { trace }: Recording): StatePoint['states'] {
  function shapeOf({ moment: { operation, count } }: State): string {
    const { range, files } = operation;
    const reachesEnd = numbered(files).some(([, { size }]) => size === range?.to);
    const shortLength = range && Math.min(range.to - range.from, 32);
    return [range?.from === 0, reachesEnd, shortLength, trace.operations[count]?.kind].join();
  }
  return inTurns(groupsOf(states, shapeOf), () => 1) as [State, ...State[]];
}

/** @param rarityOf an item of 2 has half as many turns as one of 1 */
function inTurns<Item>(groups: readonly (readonly Item[])[], rarityOf: (item: Item) => number): Item[] {
  const ranked = groups.flatMap((group) =>
    group.map((item, position) => ({ item, rank: (position + 1) * rarityOf(item) })),
  );
  return ranked.sort((a, b) => a.rank - b.rank).map(({ item }) => item);
}

/** The kinds take turns, so that a slow store gets some of each. Those that are likelier in practice get more turns. */
function inOrder(points: readonly StatePoint[]): StatePoint[] {
  const isFirst = ({ states }: StatePoint): boolean => isInFirstStart(states[0].moment);
  const later = points.filter((point) => !isFirst(point));
  const byKind = groupsOf(later, ({ fault }) => fault);
  return [...inTurns(byKind, rarityOfCrash), ...points.filter(isFirst)];
}

function rarityOfCrash({ states: [{ crash }] }: StatePoint): number {
  if (crash.kind === 'disk-full') return 12;
  if (isTorn(crash)) return 6;
  if ('file' in crash) return 3;
  return isKill(crash) ? 1 : 2;
}
