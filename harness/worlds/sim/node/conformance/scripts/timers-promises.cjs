const { EventEmitter, on, once } = require('node:events');
const { scheduler, setImmediate, setInterval, setTimeout } = require('node:timers/promises');
const { run } = require('./cases.cjs');

/** The timer of `AbortSignal.timeout` does not keep the process alive. */
const withTimeout = async (wait) => (await Promise.all([wait(AbortSignal.timeout(1)), setTimeout(5)]))[0];

run({
  values: async () => [
    await setTimeout(1, 'a'),
    await setImmediate('b'),
    await scheduler.wait(1),
    await scheduler.yield(),
  ],
  aborted: () => setTimeout(1, 'a', { signal: AbortSignal.abort() }),
  cause: () => setTimeout(20_000, 'a', { signal: AbortSignal.timeout(1) }).catch((error) => error.cause.name),
  async interval() {
    const seen = [];
    for await (const value of setInterval(1, 'tick')) if (seen.push(value) === 3) break;
    return seen;
  },
  'aborted interval': () => setInterval(20_000, 'tick', { signal: AbortSignal.timeout(1) }).next(),
  'events.once': () => withTimeout((signal) => once(new EventEmitter(), 'never', { signal })),
  'events.on': () => withTimeout((signal) => on(new EventEmitter(), 'never', { signal }).next()),
  'AbortSignal.any': () => withTimeout((signal) => setTimeout(20_000, 'a', { signal: AbortSignal.any([signal]) })),
});
