const { once } = require('node:events');
const fs = require('node:fs');
const { text } = require('node:stream/consumers');
const { pipeline } = require('node:stream/promises');
const { pathToFileURL } = require('node:url');
const { promisify } = require('node:util');
const { attempt, run } = require('./cases.cjs');

process.umask(0o022);
const read = (path) => fs.readFileSync(path, 'utf8');
const list = (path) => fs.readdirSync(path, { recursive: true }).sort();
const each = (...actions) => Promise.all(actions.map(attempt));
const callbackOf = (name, ...parameters) =>
  new Promise((resolve) => fs[name](...parameters, (...results) => resolve(results)));

run({
  "read the application's files": () => [
    read('fixture/greeting.txt'),
    read(pathToFileURL(`${__dirname}/fixture/nested/deep.txt`)),
    list('fixture'),
  ],
  'write and append': () => {
    fs.writeFileSync('a', 'one');
    fs.appendFileSync('a', Buffer.from('two'));
    fs.writeFileSync('b', '6869', 'hex');
    return [read('a'), fs.readFileSync('b')];
  },
  positions: () => {
    const fd = fs.openSync('a', 'r+');
    const buffer = Buffer.alloc(8, '.');
    const counts = [
      fs.writeSync(fd, 'X'),
      fs.writeSync(fd, Buffer.from('abc'), 1, 2, 8),
      fs.readSync(fd, buffer, 1, 3, null),
    ];
    counts.push(
      fs.readSync(fd, buffer, { offset: 6, position: 9n }),
      fs.writevSync(fd, [Buffer.from('v'), Buffer.from('w')]),
    );
    fs.ftruncateSync(fd, 9);
    fs.fsyncSync(fd);
    fs.closeSync(fd);
    return [counts, String(buffer), read('a')];
  },
  'errors of files': () =>
    each(
      () => read('missing'),
      () => read('fixture'),
      () => read('a/b'),
      () => fs.openSync('a', 'wx'),
      () => fs.openSync('a', 'nonsense'),
      () => fs.writeFileSync('missing/a', ''),
      () => fs.writeFileSync('fixture', ''),
      () => fs.writeFileSync('a', 7),
      () => fs.writeSync(fs.openSync('a'), 'x'),
      () => fs.closeSync(999),
      () => fs.copyFileSync('a', 'b', fs.constants.COPYFILE_EXCL),
      () => fs.statSync({}),
      () => fs.accessSync('a', fs.constants.X_OK),
    ),
  'errors of folders': () =>
    each(
      () => fs.mkdirSync('fixture'),
      () => fs.mkdirSync('x/y'),
      () => fs.readdirSync('a'),
      () => fs.rmdirSync('fixture'),
      () => fs.rmdirSync('a'),
      () => fs.unlinkSync('fixture'),
      () => fs.linkSync('missing', 'c'),
      () => fs.linkSync('a', 'b'),
      () => fs.linkSync('a', 'x/y'),
      () => fs.linkSync('fixture', 'c'),
      () => fs.renameSync('missing', 'c'),
      () => fs.renameSync('a', 'fixture'),
      () => fs.renameSync('fixture', 'fixture/nested/inner'),
      () => fs.rmSync('missing', { force: true }),
      () => fs.statSync('missing', { throwIfNoEntry: false }),
    ),
  folders: () => {
    const first = fs.mkdirSync('x/y/z', { recursive: true });
    fs.copyFileSync('b', 'x/y/file');
    fs.renameSync('x', 'moved');
    const entries = fs.readdirSync('moved/y', { withFileTypes: true }).map((entry) => [entry.name, entry.isFile()]);
    const all = list('moved');
    fs.rmSync('moved', { recursive: true });
    return [first.endsWith('x'), entries.sort(), all, fs.existsSync('moved'), /^t-\w{6}$/.test(fs.mkdtempSync('t-'))];
  },
  "change the application's files": () => {
    fs.appendFileSync('fixture/greeting.txt', '!');
    fs.renameSync('fixture/nested', 'fixture/other');
    fs.mkdirSync('fixture/nested');
    const before = [read('fixture/greeting.txt'), list('fixture')];
    fs.unlinkSync('fixture/greeting.txt');
    return [before, list('fixture'), read('fixture/other/deep.txt')];
  },
  'open files outlive their names': () => {
    fs.writeFileSync('old', 'old');
    const [replaced, moved] = [fs.openSync('old', 'r+'), fs.openSync('new', 'w')];
    fs.renameSync('new', 'old');
    fs.writeSync(moved, 'new');
    fs.writeSync(replaced, 'O', 0);
    return [read(replaced), read('old')];
  },
  'hard links': () => {
    fs.writeFileSync('one', 'a');
    fs.linkSync('one', 'two');
    fs.appendFileSync('two', 'b');
    fs.renameSync('one', 'two');
    const linked = [read('one'), fs.statSync('one').nlink, fs.statSync('one').ino === fs.statSync('two').ino];
    fs.unlinkSync('one');
    return [linked, read('two'), fs.statSync('two').nlink];
  },
  attributes: () => {
    fs.writeFileSync('secret', 'abc', { mode: 0o600 });
    const { ino, mode, size, mtime } = fs.statSync('secret');
    fs.chmodSync('secret', 0o640);
    fs.utimesSync('secret', 1, new Date(2000));
    fs.renameSync('secret', 'renamed');
    const after = fs.statSync('renamed');
    const big = fs.statSync('renamed', { bigint: true });
    const isRecent = Math.abs(mtime - Date.now()) < 60_000;
    return [
      mode,
      size,
      isRecent,
      after.mode,
      after.atimeMs,
      after.mtime,
      after.ino === ino,
      after instanceof fs.Stats,
      `${big.mtimeNs}`,
      big.isFile(),
    ];
  },
  callbacks: async () => {
    const [, fd] = await callbackOf('open', 'c', 'w+');
    const results = [await callbackOf('write', fd, 'text'), await callbackOf('read', fd, Buffer.alloc(2), 0, 2, 1)];
    results.push(await promisify(fs.read)(fd, Buffer.alloc(1), 0, 1, 0), await callbackOf('fdatasync', fd));
    results.push(
      await callbackOf('close', fd),
      await callbackOf('exists', 'c'),
      await callbackOf('readFile', 'c', 'utf8'),
    );
    return [
      ...results,
      await attempt(() => callbackOf('stat', null)),
      await attempt(() => promisify(fs.unlink)('missing')),
    ];
  },
  streams: async () => {
    await pipeline(['abc', 'def', 'x'.repeat(200_000)], fs.createWriteStream('stream'));
    const part = fs.createReadStream('stream', { start: 2, end: 4 });
    const missing = attempt(() => once(fs.createReadStream('missing'), 'open'));
    return [
      part instanceof fs.ReadStream,
      await text(part),
      (await text(fs.createReadStream('stream'))).length,
      await missing,
    ];
  },
  devices: () => {
    fs.writeFileSync('/dev/null', 'gone');
    return [read('/dev/null'), fs.readSync(fs.openSync('/dev/urandom'), Buffer.alloc(8))];
  },
});
