const { once } = require('node:events');
const util = require('node:util');
const vm = require('node:vm');
const { run } = require('./cases.cjs');

run({
  aliases: () => [require('node:sys') === util, require('node:util/types') === util.types],
  parseArgs() {
    process.argv.push('--port', '80');
    return util.parseArgs({ options: { port: { type: 'string' } } }).values;
  },
  async deprecate() {
    const old = util.deprecate((value) => value + 1, 'use another', 'OLD');
    const warnings = [];
    process.on('warning', ({ code }) => code === 'OLD' && warnings.push(code));
    const results = [old(1), old(2)];
    await once(process, 'warning');
    return [results, warnings];
  },
  debuglog: () => util.debuglog('section').enabled,
  'new context'() {
    const sandbox = { input: 2 };
    const age = Date.now() - vm.runInNewContext('output = input * 2; new Date().getTime()', sandbox);
    console.error(new vm.Script('Math.random()').runInNewContext());
    return [sandbox, Math.abs(age) < 10_000];
  },
  'this context': () => vm.runInThisContext('process') === process,
});
