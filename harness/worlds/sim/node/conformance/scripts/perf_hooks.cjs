const perfHooks = require('node:perf_hooks');
const { setTimeout } = require('node:timers/promises');
const { run } = require('./cases.cjs');

const fields = ({ name, entryType, startTime, duration }) => [name, entryType, startTime, duration];

run({
  global: () => performance === perfHooks.performance,
  async now() {
    const start = performance.now();
    await setTimeout(10);
    return [performance.now() - start > 8, Math.abs(performance.timeOrigin + performance.now() - Date.now()) < 1000];
  },
  measure() {
    performance.mark('a', { startTime: 1 });
    performance.mark('b', { startTime: 4 });
    performance.measure('span', 'a', 'b');
    performance.measure('options', { start: 'b', duration: 2 });
    performance.clearMarks('a');
    return [performance.getEntriesByType('measure').map(fields), performance.getEntriesByName('a')];
  },
  'unknown mark': () => performance.measure('span', 'none'),
  observer: () =>
    new Promise((resolve) => {
      new perfHooks.PerformanceObserver((list) => resolve(list.getEntries().map(fields))).observe({ type: 'mark' });
      performance.mark('observed', { startTime: 2 });
    }),
  'event loop'() {
    const delay = perfHooks.monitorEventLoopDelay();
    return [
      delay.enable(),
      typeof delay.percentile(99),
      delay.disable(),
      Object.keys(performance.eventLoopUtilization()),
    ];
  },
});
