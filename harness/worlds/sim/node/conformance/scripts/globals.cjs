const { run } = require('./cases.cjs');

const emptyWasm = new Uint8Array([0, 0x61, 0x73, 0x6d, 1, 0, 0, 0]);

function inZone(zone) {
  process.env.TZ = zone;
  const summer = new Date(2025, 6, 1, 12);
  const moved = new Date(summer);
  moved.setMonth(0, 31);
  const texts = ['2025-07-01', '2025-07-01T12:00', '2025-07-01 12:00:00+02', 'July 1, 2025 12:00', 'none'];
  return [
    [summer, moved, summer.getHours(), summer.getDay(), summer.getTimezoneOffset(), String(moved)],
    // In Berlin, the first time is skipped and the second is repeated.
    [new Date(2025, 2, 30, 2, 30), new Date(2025, 9, 26, 2, 30)],
    texts.map((text) => Date.parse(text)),
    [summer.toLocaleString(), new Intl.DateTimeFormat().resolvedOptions().timeZone],
  ];
}

run({
  'nothing is left from an earlier run': () => [
    typeof added,
    'added' in globalThis,
    [].extra,
    Reflect.extra,
    typeof BigInt.prototype.toJSON,
  ],
  'new globals'() {
    global.added = 1;
    globalThis[Symbol.for('added')] = 2;
    Object.defineProperty(Array.prototype, 'extra', { value: 3 });
    Object.defineProperty(Reflect, 'extra', { value: 4 });
    BigInt.prototype.toJSON = () => 'big';
    return [
      added,
      globalThis[Symbol.for('added')],
      [].extra,
      Reflect.extra,
      5n,
      Object.keys(globalThis).includes('added'),
    ];
  },
  'replaced global'() {
    const original = structuredClone;
    globalThis.structuredClone = () => 'replaced';
    const result = structuredClone(1);
    globalThis.structuredClone = original;
    return [result, structuredClone(1), global === globalThis, globalThis.Object === Object];
  },
  Date() {
    class Deadline extends Date {}
    const now = new Deadline();
    return [
      now instanceof Date,
      new Date().constructor === Date,
      Math.abs(now - Date.now()) < 1000,
      typeof Date(),
      Date.name,
    ];
  },
  'Intl sees the same date': () => new Intl.DateTimeFormat().format() === new Date().toLocaleDateString(),
  UTC: () => inZone('UTC'),
  Berlin: () => inZone('Europe/Berlin'),
  'St. Johns': () => inZone('America/St_Johns'),
  locale: () => [(1234.5).toLocaleString(), 'a'.localeCompare('B'), new Intl.NumberFormat('de').format(1234.5)],
  'short busy wait'() {
    const start = Date.now();
    while (Date.now() < start + 2);
    return Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
  },
  WeakRef: () => [new WeakRef(process).deref() === process, new FinalizationRegistry(String).unregister({})],
  async WebAssembly() {
    const instance = await WebAssembly.instantiate(await WebAssembly.compile(emptyWasm));
    return [instance instanceof WebAssembly.Instance, Object.keys(await WebAssembly.instantiate(emptyWasm)).sort()];
  },
  'call sites'() {
    const original = Error.prepareStackTrace;
    Error.prepareStackTrace = (_, sites) => sites[0].getFileName();
    const file = new Error().stack;
    Error.prepareStackTrace = original;
    return [file === __filename, /^TypeError: text\n {4}at .*globals\.cjs:\d+:\d+/.test(new TypeError('text').stack)];
  },
});
