const timers = require('node:timers');
const { promisify } = require('node:util');
const { run } = require('./cases.cjs');

const collect = (start) =>
  new Promise((resolve) => {
    const seen = [];
    start(
      (name) => () => seen.push(name),
      () => resolve(seen),
    );
  });

run({
  globals: () => [timers.setTimeout === setTimeout, timers.clearImmediate === clearImmediate],
  order: () =>
    collect((note, done) =>
      setTimeout(() => {
        setTimeout(note('timeout'), 0);
        setImmediate(note('immediate'));
        setImmediate(note('second immediate'));
        queueMicrotask(note('microtask'));
        process.nextTick(note('tick'));
        setTimeout(done, 2);
      }),
    ),
  'microtasks between timers': () =>
    collect((note, done) => {
      setTimeout(() => Promise.resolve().then(note('microtask')), 1);
      setTimeout(note('second'), 1);
      setTimeout(done, 1);
    }),
  'arguments and this': () =>
    new Promise((resolve) => {
      function callback(...given) {
        resolve([given, this === timer]);
      }
      const timer = setTimeout(callback, 1, 'a', 'b');
    }),
  clearing: () =>
    collect((note, done) => {
      clearTimeout(setTimeout(note('object'), 1));
      clearTimeout(Number(setTimeout(note('number'), 1)));
      clearTimeout(setInterval(note('interval'), 1));
      clearImmediate(setImmediate(note('immediate')));
      clearTimeout(undefined);
      setTimeout(done, 3);
    }),
  interval: () =>
    new Promise((resolve) => {
      let count = 0;
      const timer = setInterval(() => {
        if (++count < 3) return;
        clearInterval(timer);
        setTimeout(() => resolve(count), 3);
      }, 1);
    }),
  'refresh in the callback': () =>
    new Promise((resolve) => {
      let count = 0;
      const timer = setTimeout(() => (++count < 3 ? timer.refresh() : resolve(count)), 1);
    }),
  ref() {
    // Neither of the two keeps the script alive.
    const timer = setTimeout(() => console.log('too late'), 20_000);
    return [timer.hasRef(), timer.unref().hasRef(), AbortSignal.timeout(20_000).aborted];
  },
  promisify: async () => [await promisify(setTimeout)(1, 'a'), await promisify(setImmediate)('b')],
  'no callback': () => setTimeout('code'),
});
