// Processes share the real instances of these modules. Their asynchronous parts must finish in simulated time.
const assert = require('node:assert');
const { Blob } = require('node:buffer');
const readline = require('node:readline');
const { PassThrough, Readable } = require('node:stream');
const { pipeline } = require('node:stream/promises');
const { TransformStream } = require('node:stream/web');
const url = require('node:url');
const { run } = require('./cases.cjs');

run({
  assert: () => [require('node:assert/strict') === assert.strict, assert.deepEqual([1], [1])],
  'failed assertion': () => assert.ok(false),
  constants: () => require('node:constants').O_RDONLY,
  paths: () => [require('node:path/posix').join('a', 'b'), require('node:path/win32').join('a', 'b')],
  'working directory': () => url.pathToFileURL('shared.cjs').href === url.pathToFileURL(__filename).href,
  punycode: () => require('node:punycode').toASCII('mañana.example'),
  querystring: () => require('node:querystring').parse('a=1&a=2'),
  string_decoder: () => new (require('node:string_decoder').StringDecoder)().write(Buffer.from([0x61, 0xc3])),
  Blob: () => new Blob(['a', new Blob(['b'])]).text(),
  readline: () => Readable.from(readline.createInterface({ input: Readable.from(['a\nb', 'c\n']) })).toArray(),
  question() {
    const input = new PassThrough();
    const answer = require('node:readline/promises').createInterface({ input }).question('?');
    input.end('yes\n');
    return answer;
  },
  'web streams': () =>
    Readable.fromWeb(Readable.toWeb(Readable.from(['a', 'b'])).pipeThrough(new TransformStream())).toArray(),
  'pipeline to stdout': () => pipeline(Readable.from(['piped ']), process.stdout, { end: false }),
  'pipe to stdout': () => new Promise((resolve) => Readable.from(['piped ']).on('close', resolve).pipe(process.stdout)),
});
