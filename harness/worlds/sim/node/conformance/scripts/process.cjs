const { EventEmitter, once } = require('node:events');
const path = require('node:path');
const { run } = require('./cases.cjs');

let rounds = 0;
process.on('beforeExit', (code) => {
  console.log('beforeExit', code);
  if (++rounds < 2) setTimeout(() => console.log('more work'), 1);
  else process.exitCode = 3;
});
process.on('exit', (code) => {
  console.log('exit', code);
  setTimeout(() => console.log('too late'), 0);
});

async function keptAlive(promise) {
  const timer = setTimeout(() => {}, 20_000);
  return promise.finally(() => clearTimeout(timer));
}

run({
  identity: () => [
    require('node:process') === process,
    globalThis.process === process,
    String(process),
    process instanceof EventEmitter,
  ],
  argv: () => [process.argv.length, path.basename(process.argv[1]), require.main === module],
  env() {
    process.env.NUMBER = 5;
    return [process.env.NUMBER, 'NUMBER' in process.env, delete process.env.NUMBER, process.env.NUMBER];
  },
  chdir() {
    process.chdir('fixture');
    const inside = [path.basename(process.cwd()), path.relative(__dirname, path.resolve('file'))];
    process.chdir('..');
    return inside;
  },
  hrtime: () => [process.hrtime(process.hrtime())[0], typeof process.hrtime.bigint(), process.uptime() < 20],
  memory: () => [Object.keys(process.memoryUsage()), Object.keys(process.cpuUsage())],
  signal() {
    const received = keptAlive(once(process, 'SIGTERM'));
    process.kill(process.pid, 'SIGTERM');
    return received;
  },
  async warning() {
    process.emitWarning('careful', { type: 'CustomWarning', code: 'W1' });
    const [{ name, message, code }] = await once(process, 'warning');
    return [name, message, code];
  },
  async 'too many listeners'() {
    new EventEmitter().setMaxListeners(1).on('x', String).on('x', String);
    return (await once(process, 'warning'))[0].name;
  },
  async 'uncaught exception'() {
    setTimeout(() => JSON.parse('{'), 1);
    const [error, origin] = await once(process, 'uncaughtException');
    return [error.name, origin];
  },
  async 'exception in a tick'() {
    process.nextTick(() => JSON.parse('{'));
    return (await once(process, 'uncaughtException'))[1];
  },
  async 'unhandled rejection'() {
    Promise.reject(new Error('lost'));
    return (await once(process, 'unhandledRejection'))[0].message;
  },
  async 'rejection without a listener'() {
    Promise.reject(7);
    const [error, origin] = await once(process, 'uncaughtException');
    return [error.code, origin];
  },
  stdout: () => new Promise((resolve) => process.stdout.write(Buffer.from('wörd '), () => resolve(process.stdout.fd))),
  getBuiltinModule: () => [
    process.getBuiltinModule('timers').setTimeout === setTimeout,
    process.getBuiltinModule('none'),
  ],
});
