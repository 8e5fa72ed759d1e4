/** `node:perf_hooks`. Code takes no simulated time, so the event loop is always idle and never late. */
import perfHooks from 'node:perf_hooks';
import type { Factory, Runtime } from '../process.ts';
import { refusingModule } from '../replace.ts';

interface Entry {
  readonly name: string;
  readonly entryType: string;
  readonly startTime: number;
  readonly duration: number;
  readonly detail: unknown;
}

interface MeasureOptions {
  readonly start?: string | number | undefined;
  readonly end?: string | number | undefined;
  readonly duration?: number;
  readonly detail?: unknown;
}

const listOf = (entries: () => readonly Entry[]) => ({
  getEntries: () => entries().toSorted((a, b) => a.startTime - b.startTime),
  getEntriesByType: (type: string) => entries().filter(({ entryType }) => entryType === type),
  getEntriesByName: (name: string, type?: string) =>
    entries().filter((entry) => entry.name === name && entry.entryType === (type ?? entry.entryType)),
});

export const createPerfHooks: Factory<Runtime> = (owner) => {
  const observers = new Set<(entry: Entry) => void>();
  const performance = createPerformance(owner, (entry) => {
    for (const observer of observers) observer(entry);
  });
  return Object.assign(refusingModule(owner, 'perf_hooks', perfHooks, 'Use performance.now() instead.'), {
    performance,
    PerformanceObserver: createObserverClass(owner, observers),
    createHistogram: perfHooks.createHistogram,
    eventLoopUtilization: performance.eventLoopUtilization,
    monitorEventLoopDelay({ resolution = 10 } = {}) {
      // An idle loop's samples are as long as the sampling interval.
      const histogram = perfHooks.createHistogram();
      const clear = histogram.reset.bind(histogram);
      const reset = (): void => {
        clear();
        histogram.record(resolution * 1e6);
      };
      reset();
      return Object.assign(histogram, { reset, enable: () => true, disable: () => true });
    },
  });
};

function createPerformance({ clock }: Runtime, publish: (entry: Entry) => void) {
  let entries: Entry[] = [];
  const now = (): number => clock.uptime() / 1e6;
  const add = (entry: Entry): Entry => {
    entries.push(entry);
    publish(entry);
    return entry;
  };
  const clear = (type: string) => (name?: string) => {
    entries = entries.filter((entry) => entry.entryType !== type || entry.name !== (name ?? entry.name));
  };
  const timeOf = (mark: string | number | undefined): number | undefined => {
    if (typeof mark !== 'string') return mark;
    const found = entries.findLast(({ name, entryType }) => name === mark && entryType === 'mark');
    if (found === undefined) throw new DOMException(`The "${mark}" performance mark has not been set`, 'SyntaxError');
    return found.startTime;
  };
  return {
    ...listOf(() => entries),
    now,
    timeOrigin: clock.startedAtMs,
    nodeTiming: { name: 'node', entryType: 'node', startTime: 0, nodeStart: 0, bootstrapComplete: 0, loopStart: 0 },
    mark: (name: string, { startTime = now(), detail = null } = {}) =>
      add({ name, entryType: 'mark', startTime, duration: 0, detail }),
    measure(name: string, from?: string | MeasureOptions, to?: string): Entry {
      const options: MeasureOptions = typeof from === 'object' ? from : { start: from, end: to };
      const { duration, detail = null } = options;
      const start = timeOf(options.start);
      const end = timeOf(options.end) ?? (start === undefined || duration === undefined ? now() : start + duration);
      const startTime = start ?? (duration === undefined ? 0 : end - duration);
      return add({ name, entryType: 'measure', startTime, duration: end - startTime, detail });
    },
    clearMarks: clear('mark'),
    clearMeasures: clear('measure'),
    eventLoopUtilization: (since = { idle: 0 }) => ({ idle: now() - since.idle, active: 0, utilization: 0 }),
    timerify: <F>(timed: F): F => timed,
    markResourceTiming() {},
    clearResourceTimings() {},
    setResourceTimingBufferSize() {},
    toJSON: () => ({ timeOrigin: clock.startedAtMs }),
  };
}

/** Observers get marks and measures. There are no entries of other types, such as `gc`. */
const createObserverClass = (owner: Runtime, observers: Set<(entry: Entry) => void>): unknown =>
  class PerformanceObserver {
    static supportedEntryTypes = ['mark', 'measure'];
    readonly #callback: (list: unknown, observer: unknown) => void;
    #types: (string | undefined)[] = [];
    #pending: Entry[] = [];

    constructor(callback: (list: unknown, observer: unknown) => void) {
      this.#callback = callback;
    }

    observe({ entryTypes, type }: { entryTypes?: string[]; type?: string }): void {
      this.#types = entryTypes ?? [...this.#types, type];
      observers.add(this.#receive);
    }

    disconnect(): void {
      observers.delete(this.#receive);
      this.#pending = [];
    }

    takeRecords(): Entry[] {
      return this.#pending.splice(0);
    }

    readonly #receive = (entry: Entry): void => {
      if (!this.#types.includes(entry.entryType) || this.#pending.push(entry) > 1) return;
      owner.defer(0, () => {
        const entries = this.takeRecords();
        if (entries.length > 0)
          this.#callback(
            listOf(() => entries),
            this,
          );
      });
    };
  };
