/**
 * The processor: it sums events by windows of event time, and gives a window out when the watermark has passed it. Its checkpoints are
 * snapshots (`../snapshot`) of the windows, their timers and the barrier that was reached. Barriers are aligned (Carbone et al.,
 * "Lightweight Asynchronous Snapshots for Distributed Dataflows", 2015): nothing behind one is counted until it has come from every source.
 * So a checkpoint has just the events before its barrier, and after a crash the others are counted again, in the same order.
 */
import type { Environment, Node } from '../../../harness/core/model/node.ts';
import type { NodeId } from '../../../harness/core/model/types.ts';
import { reference as snapshots } from '../snapshot/bank.ts';
import { openSavedState, type SavingOptions } from '../snapshot/saved-state.ts';
import type { Event, Events, Fetch, Result, Stored } from './messages.ts';
import type { Settings } from './settings.ts';
import { assign } from './windowing.ts';

const pollEvery = 40_000_000;
const sendEvery = 100_000_000;
/** Without events for so long, all windows are over. */
const idlePolls = 12;

export function createProcessor(
  environment: Environment,
  sources: readonly NodeId[],
  sink: NodeId,
  settings: Settings,
  saving: SavingOptions = snapshots,
): Node {
  const { disk, network, timers, metrics } = environment;
  const { state, log } = openSavedState(
    disk,
    { ...saving, snapshotEvery: settings.checkpointEvery },
    // The log has the barriers that were reached since the snapshot, and the windows know nothing of those events.
    (restored, reached) => {
      if (!settings.savesOffsetWithState) restored.set('barrier', reached);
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
  let barrier = Number(state.get('barrier') ?? 0);
  /** What has come with that barrier, by source. */
  const arrived = new Map<NodeId, Events>();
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
    for (const source of sources) network.send(source, { kind: 'fetch', barrier } satisfies Fetch);
    timers.set('poll', pollEvery, poll);
  };
  const take = (from: NodeId, message: Events): void => {
    if (message.barrier !== barrier) return;
    arrived.set(from, message);
    if (arrived.size < sources.length) {
      if (!settings.alignsBarriers) checkpoint(barrier + 1);
      return;
    }
    const inputs = sources.map((source) => arrived.get(source) as Events);
    const events = inputs.flatMap((input) => input.events);
    arrived.clear();
    idle = events.length === 0 ? idle + 1 : 0;
    for (const event of events) count(event);
    barrier++;
    if (settings.alignsBarriers) checkpoint(barrier);
    metrics.set('stream_offset', offset);
    if (inputs.some(({ hasMore }) => hasMore)) poll();
  };
  const checkpoint = (next: number): void => {
    state.set('barrier', next);
    log?.append(next, () => {});
  };
  const stored = ({ start, offset: version }: Stored): void => {
    if (windows.get(start)?.offset !== version) return;
    due.delete(start);
    state.set(`timer ${start}`, undefined);
  };

  return {
    start() {},
    onMessage(from, body) {
      const message = body as Events | Stored;
      if (message.kind === 'events') take(from, message);
      else stored(message);
    },
    onRequest() {},
    inspect: () => ({ role: 'processor', offset }),
  };
}
