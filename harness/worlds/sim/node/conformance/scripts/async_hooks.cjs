const { AsyncLocalStorage, AsyncResource, createHook } = require('node:async_hooks');
const { pbkdf2, subtle } = require('node:crypto');
const { gzip } = require('node:zlib');
const { run } = require('./cases.cjs');

const storage = new AsyncLocalStorage();
const across = (start) => new Promise((resolve) => storage.run('kept', () => start(() => resolve(storage.getStore()))));

run({
  timeout: () => across((done) => setTimeout(done, 1)),
  immediate: () => across(setImmediate),
  tick: () => across(process.nextTick),
  'thread pool': () => across((done) => pbkdf2('password', 'salt', 1, 8, 'sha256', done)),
  zlib: () => across((done) => gzip('text', done)),
  subtle: () => across((done) => subtle.digest('SHA-1', Buffer.alloc(1)).then(done)),
  bind: () => storage.run('bound', () => AsyncResource.bind(() => storage.getStore()))(),
  'enterWith stays in its callback': () =>
    new Promise((resolve) => {
      setImmediate(() => storage.enterWith('leaked'));
      setImmediate(() => resolve(storage.getStore() ?? 'none'));
    }),
  createHook() {
    const types = [];
    const hook = createHook({ init: (_, type) => types.push(type) }).enable();
    new AsyncResource('Mine').emitDestroy();
    hook.disable();
    return types;
  },
});
