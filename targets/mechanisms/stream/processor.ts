/**
 * The processor: it sums events by windows of event time, and gives a window out when the watermark has passed it. Its checkpoints are
 * snapshots (`../snapshot`) of the windows, their timers and the offset of the source together. After a crash it reads on from that
 * offset, so that every event counts once.
 */
import type { Environment, Node } from '../../../harness/core/node.ts';
import type { NodeId } from '../../../harness/core/types.ts';
import { reference as snapshots } from '../snapshot/bank.ts';
import { openSavedState, type SavingOptions } from '../snapshot/saved-state.ts';
import type { Event, Events, Fetch, Result, Stored } from './messages.ts';
import type { Settings } from './settings.ts';
import { assign } from './windowing.ts';

const pollEvery = 20_000_000;
const sendEvery = 100_000_000;
/** Without events for so long, all windows are over. */
const idlePolls = 25;

export function createProcessor(
  environment: Environment,
  source: NodeId,
  sink: NodeId,
  settings: Settings,
  saving: SavingOptions = snapshots,
): Node {
  const { disk, network, timers, metrics } = environment;
  const { state, log } = openSavedState(
    disk,
    { ...saving, snapshotEvery: settings.checkpointEvery },
    // The log has the offsets that were reached since the snapshot, and the windows know nothing of those events.
    (restored, reached) => {
      if (!settings.savesOffsetWithState) restored.set('offset', reached);
    },
    () => {
      poll();
      giveOut();
    },
  );
  const saved = (prefix: string) =>
    [...state.names()].filter((name) => name.startsWith(prefix)).map((name) => state.get(name));
  const windows = new Map((saved('window') as Result[]).map((window) => [window.start, window]));
  /** The timers of event time: windows of which the sink has yet to hear, by their start. */
  const due = new Set(saved('timer') as number[]);
  let offset = Number(state.get('offset') ?? 0);
  let latest = 0;
  let idle = 0;
  environment.note('restored', { offset });

  const count = (event: Event): void => {
    latest = Math.max(latest, event.at);
    for (const window of assign(event, windows, settings)) {
      if (!settings.correctsForLateEvents && isOver(window)) continue;
      const result: Result = { ...window, kind: 'result', offset };
      windows.set(window.start, result);
      due.add(window.start);
      if (settings.savesWindows) state.set(`window ${window.start}`, result);
      if (settings.savesTimers) state.set(`timer ${window.start}`, window.start);
    }
    state.set('offset', ++offset);
  };
  /** The watermark has passed it. */
  const isOver = ({ end }: Pick<Result, 'end'>): boolean => idle >= idlePolls || end <= latest - settings.latenessMs;
  const giveOut = (): void => {
    for (const window of windows.values()) if (due.has(window.start) && isOver(window)) network.send(sink, window);
    metrics.set('stream_open_windows', due.size);
    timers.set('send', sendEvery, giveOut);
  };
  const poll = (): void => {
    network.send(source, { kind: 'fetch', from: offset } satisfies Fetch);
    timers.set('poll', pollEvery, poll);
  };
  const take = ({ from, events }: Events): void => {
    if (from !== offset) return;
    idle++;
    if (events.length === 0) return;
    idle = 0;
    for (const event of events) count(event);
    log?.append(offset, () => {});
    metrics.set('stream_offset', offset);
  };
  const stored = ({ start, offset: version }: Stored): void => {
    if (windows.get(start)?.offset !== version) return;
    due.delete(start);
    state.set(`timer ${start}`, undefined);
  };

  return {
    start() {},
    onMessage(_, body) {
      const message = body as Events | Stored;
      if (message.kind === 'events') take(message);
      else stored(message);
    },
    onRequest() {},
    inspect: () => ({ role: 'processor', offset }),
  };
}
