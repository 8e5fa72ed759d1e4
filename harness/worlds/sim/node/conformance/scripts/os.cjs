// The values describe another machine, so only their types are compared.
const os = require('node:os');
const v8 = require('node:v8');
const { run } = require('./cases.cjs');

const functions = Object.keys(os).filter((name) => typeof os[name] === 'function' && name !== 'setPriority');

run({
  types: () => functions.sort().map((name) => `${name} ${typeof os[name]()}`),
  constants: () => [os.EOL, os.devNull, os.constants.signals.SIGTERM],
  cpus: () => Object.keys(os.cpus()[0]),
  interfaces: () =>
    Object.values(os.networkInterfaces())
      .flat()
      .find(({ address }) => address === '127.0.0.1'),
  'v8 heap': () => Object.keys(v8.getHeapStatistics()),
  'v8 serialization': () => [...v8.deserialize(v8.serialize(new Set([1, 'a'])))],
});
