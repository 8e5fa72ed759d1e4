/** Folds equal stacks, and puts first those that are most likely to explain a hang. */
import { sumBy } from 'es-toolkit';
import { truncate } from '../measure/format.ts';
import { groupsOf } from '../util/groups.ts';
import type { ThreadStack } from './inside.ts';
import type { NodeStacks, StackFrame, StackGroup } from './stacks.ts';

/** The standard libraries of Go, Java, Rust and C++. Go's has no mark but its names. A goroutine's creator is no caller. */
const standardNames =
  /^(created by |_*(runtime|internal|sync|syscall|os|io|net|bufio|time|context|crypto|database|encoding|reflect|log)[./]|(java|javax|jdk|sun|com\.sun)\.|<?(std|core|alloc|__gnu_cxx)::|_|\?\?$|(clone3?|start_thread|syscall)$)/;
const standardPlaces = /^(lib(c|pthread|stdc\+\+)[.-]|ld-|\/rustc\/)|(^|\/)(sysdeps|nptl)\/|^\/usr\/include\//;
const placesOfDependencies = /@v\d|\/(\.cargo|vendor)\//;

const onLock = /Mutex|semacquire|BLOCKED|chan send|nil chan/;
const lockFrames =
  /lll_lock_wait|mutex_lock|rwlock_|(Mutex|RwLock)\S*(lock|contended)|Lock\.lock|LWLockAcquire|ProcSleep/;
const idle = /no cases|IO wait|sleep|TIMED_WAITING|poll|accept|select6|sigtimedwait|pause|wait4/;

/** These keep `result.json` and a page small. */
const limits = { groups: 40, frames: 30, characters: 200 };

/** Whether it belongs to the program or one of its dependencies, and not to the runtime of its language. */
export const isProgramFrame = ({ name, place = '' }: StackFrame): boolean =>
  !standardNames.test(name) && !standardPlaces.test(place);

export function foldStacks(threads: readonly ThreadStack[]): StackGroup[] {
  return groupsOf(threads, (one) => JSON.stringify({ ...one, name: withoutNumbers(one.name) }))
    .map((same): StackGroup => {
      const [{ name, state, frames, missing }] = same;
      const shared = same.every((one) => one.name === name) ? name : withoutNumbers(name);
      const title = `${shared}${state === undefined ? '' : ` [${state}]`}${missing === undefined ? '' : `: ${missing}`}`;
      return { count: same.length, title, frames };
    })
    .sort((a, b) => rankOf(a) - rankOf(b) || Number(hasOwnCode(b)) - Number(hasOwnCode(a)) || b.count - a.count);
}

export function boundedStacks(stacks: NodeStacks): NodeStacks {
  const cut = (text: string): string => truncate(text, limits.characters);
  const groups = stacks.groups.slice(0, limits.groups).map(({ count, title, frames }) => ({
    count,
    title: cut(title),
    frames: [
      ...frames
        .slice(0, limits.frames)
        .map(({ name, place }) => ({ name: cut(name), ...(place && { place: cut(place) }) })),
      ...(frames.length > limits.frames ? [{ name: `(${frames.length - limits.frames} more)` }] : []),
    ],
  }));
  const count = sumBy(stacks.groups.slice(limits.groups), (group) => group.count);
  return { ...stacks, groups: count === 0 ? groups : [...groups, { count, title: 'others, left out', frames: [] }] };
}

/** The threads of a pool differ only in these. */
const withoutNumbers = (name: string): string => name.replace(/\d+/g, 'N');

const hasOwnCode = ({ frames }: StackGroup): boolean =>
  frames.some((frame) => isProgramFrame(frame) && !placesOfDependencies.test(frame.place ?? ''));

export const waitsForLock = (group: StackGroup): boolean => rankOf(group) === 0;

function rankOf({ title, frames }: StackGroup): number {
  const state = /\[([^[]*)\]$/.exec(title)?.[1] ?? '';
  if (!frames.some(isProgramFrame)) return 4;
  if (onLock.test(state) || frames.some(({ name }) => lockFrames.test(name))) return 0;
  if (idle.test(state) || /poll|accept/i.test(frames[0]?.name ?? '')) return 3;
  // A loop that waits for its next event usually does so in a `select`.
  return state.startsWith('select') ? 2 : 1;
}
