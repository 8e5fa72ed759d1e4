/** Assigns events to tumbling, sliding or session windows (Akidau et al., "The Dataflow Model", 2015). */
import type { Event, Window } from './messages.ts';
import type { Settings } from './settings.ts';

/** Returns the windows that the event changes, with their new sums. If two have the same start, the later one wins. */
export function assign(event: Event, windows: ReadonlyMap<number, Window>, settings: Settings): Window[] {
  const { windowMs, slideMs, sessionGapMs } = settings;
  if (sessionGapMs > 0) return merge(event, [...windows.values()], sessionGapMs);
  const changed: Window[] = [];
  for (let start = event.at - (event.at % slideMs); start + windowMs > event.at; start -= slideMs)
    changed.push({ start, end: start + windowMs, sum: (windows.get(start)?.sum ?? 0) + event.amount });
  return changed;
}

/** Each event forms its own session, and overlapping sessions merge. */
function merge({ at, amount }: Event, sessions: readonly Window[], gap: number): Window[] {
  const touched = sessions.filter(({ start, end, sum }) => sum !== null && start < at + gap && at < end);
  const merged = {
    start: Math.min(at, ...touched.map(({ start }) => start)),
    end: Math.max(at + gap, ...touched.map(({ end }) => end)),
    sum: touched.reduce((all, { sum }) => all + Number(sum), amount),
  };
  return [...touched.map((session) => ({ ...session, sum: null })), merged];
}
