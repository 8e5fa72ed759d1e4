const { Readable } = require('node:stream');
const { buffer, text } = require('node:stream/consumers');
const { promisify } = require('node:util');
const zlib = require('node:zlib');
const { run } = require('./cases.cjs');

const long = 'many words '.repeat(10_000);
const roundTrip = async (pack, unpack) => String(await promisify(unpack)(await promisify(pack)(long))) === long;

run({
  gzip: () => roundTrip(zlib.gzip, zlib.gunzip),
  deflate: () => roundTrip(zlib.deflate, zlib.inflate),
  brotli: () => roundTrip(zlib.brotliCompress, zlib.brotliDecompress),
  zstd: () => zlib.zstdCompress === undefined || roundTrip(zlib.zstdCompress, zlib.zstdDecompress),
  streams: async () =>
    (await text(Readable.from([long, long]).pipe(zlib.createGzip()).pipe(zlib.createGunzip()))).length,
  'corrupt input': () => promisify(zlib.gunzip)('not gzip'),
  'truncated input': () => promisify(zlib.gunzip)(zlib.gzipSync(long).subarray(0, 40)),
  'destroyed while writing': () =>
    new Promise((resolve) => {
      const gzip = zlib.createGzip().on('close', () => resolve('closed'));
      gzip.write(long);
      gzip.destroy();
    }),
  async CompressionStream() {
    const packed = await buffer(new Blob([long]).stream().pipeThrough(new CompressionStream('gzip')));
    return String(zlib.gunzipSync(packed)) === long;
  },
});
