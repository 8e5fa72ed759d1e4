const fs = require('node:fs/promises');
const { Readable } = require('node:stream');
const { text } = require('node:stream/consumers');
const { pipeline } = require('node:stream/promises');
const { attempt, run } = require('./cases.cjs');

async function collect(items, pick = (item) => item) {
  const all = [];
  for await (const item of items) all.push(pick(item));
  return all;
}

run({
  'atomic replacement': async () => {
    const file = await fs.open('state.tmp', 'w');
    await file.writeFile('new');
    await file.sync();
    await file.close();
    await fs.rename('state.tmp', 'state');
    const folder = await fs.open('.');
    await folder.sync();
    await folder.close();
    return fs.readFile('state', 'utf8');
  },
  handle: async () => {
    const file = await fs.open('a', 'a+');
    const results = [
      await file.write('abc'),
      await file.write(Buffer.from('de')),
      await file.read(Buffer.alloc(2), 0, 2, 1),
    ];
    await file.truncate(4);
    results.push((await file.stat()).size, (await file.read({ position: 0 })).bytesRead);
    await file.close();
    return [...results, file.fd, await attempt(() => file.stat()), await file.close()];
  },
  'streams of a handle': async () => {
    await pipeline(['one\n', 'two\n'], (await fs.open('lines', 'w')).createWriteStream());
    const file = await fs.open('lines');
    return [await collect((await fs.open('lines')).readLines()), await text(file.createReadStream())];
  },
  'write a stream': async () => {
    await fs.writeFile('chunks', Readable.from(['a', 'b']));
    await fs.appendFile('chunks', 'c', { flush: true });
    return fs.readFile('chunks', 'utf8');
  },
  opendir: async () =>
    (await collect(await fs.opendir('fixture'), (entry) => `${entry.name} ${entry.isDirectory()}`)).sort(),
  missing: () => fs.readFile('missing'),
  aborted: () => fs.readFile('state', { signal: AbortSignal.abort() }),
  'remove a folder': () => fs.rm('fixture').catch((error) => error.code),
  'same module': () => fs === require('node:fs').promises,
});
