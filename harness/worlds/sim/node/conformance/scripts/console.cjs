const { Console } = require('node:console');

console.log('%s is %d', 'answer', 42, { nested: { list: [1, 2n, new Date(0)] } }, new Map([[1, 2]]));
console.group('group');
console.info('two\nlines');
console.groupEnd();
console.count();
console.count();
console.table([{ a: 1 }]);
console.error('not on stdout');
new Console(process.stdout).log(require('node:console') === console, console instanceof Console);

const { log } = console;
console.log = (format, label, elapsed) => log(format, label, /^[\d.]+m?s$/.test(elapsed));
console.time('label');
console.timeEnd('label');
