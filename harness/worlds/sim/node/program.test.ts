import { randomUUID, subtle, webcrypto } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import type { Machine, Program } from '../programs/machine.ts';
import { harnessProgram, nodeProgram } from './program.ts';
import { runProject, withBed, writeProject } from './testing/project.ts';

const run = (source: string, seed = 1) => runProject({ 'main.js': source }, {}, seed);
const programOf = (source: string): Program => nodeProgram(writeProject({ 'main.js': source }));

describe('a Node.js program', () => {
  it('waits in simulated time, and draws randomness from the seed', async () => {
    const source = `setTimeout(() => console.log(Math.round(process.uptime()), new Date().getFullYear()), 50_000);
      console.log(Math.random(), crypto.randomUUID());`;
    const [first, again, other] = [await run(source), await run(source), await run(source, 2)];
    expect(first.lines[1]).toBe('50 2025');
    expect(again).toEqual(first);
    expect(other.lines[0]).not.toBe(first.lines[0]);
  });

  it('ends at process.exit, even if it catches what that throws', async () => {
    const source = `process.on('exit', (code) => console.log('exit', code));
      try { process.exit(4) } catch { console.log('caught') }
      setTimeout(() => console.log('later'));`;
    expect(await run(source)).toEqual({ status: 4, lines: ['exit 4'] });
  });

  it('crashes with a stack trace that has no frames of Node.js and no absolute paths', async () => {
    const source =
      "const e = new (require('events'))();\ne.on('x', function fail() { throw new Error('no') });\ne.emit('x');";
    expect(await run(source)).toEqual({
      status: 1,
      lines: ['Error: no', '    at fail (main.js:2:35)', '    at main.js:3:3'],
    });
  });

  it('handles a signal if it has a listener, and otherwise ends', () =>
    withBed(async (bed) => {
      bed.add('api', programOf("setInterval(() => {}, 1000); process.once('SIGTERM', (name) => console.log(name));"));
      for (const ms of [10, 20]) bed.at(ms, () => bed.signal('api', 'SIGTERM'));
      await bed.run(30);
      expect([bed.printed(), bed.exits]).toMatchObject([['SIGTERM'], [{ atMs: 20, status: 'SIGTERM' }]]);
    }));

  it('shares no modules or globals with other processes, or with its next process', () =>
    withBed(async (bed) => {
      const source = `console.log(typeof mine, globalThis[Symbol.for('mine')], Reflect.mine, require('os').mine);
        globalThis.mine = globalThis[Symbol.for('mine')] = Reflect.mine = require('os').mine = 1;`;
      bed.add('a', programOf(source));
      bed.add('b', programOf(source));
      bed.at(10, () => bed.restart('a'));
      await bed.run(20);
      expect(bed.printed()).toEqual(Array(3).fill('undefined undefined undefined undefined'));
    }));

  it('leaves the real globals as they were', async () => {
    const read = () => [
      [Date, Date.now, Math.random, Error.stackTraceLimit, Error.prepareStackTrace, JSON.parse, process.cwd, sleep],
      Reflect.ownKeys(globalThis).filter((key) => typeof key === 'string'),
      ['setTimeout', 'process', 'console', 'Promise'].map((name) => Object.getOwnPropertyDescriptor(globalThis, name)),
    ];
    const before = read();
    await run(
      'implicit = 1; global.Promise = 2; Error.stackTraceLimit = 3; Date.now = 4; JSON.parse = JSON.parse.bind();',
    );
    expect(read()).toEqual(before);
  });

  it('cannot change the next run through the settings of shared modules', async () => {
    const source = `const [events, stream] = [require('events'), require('stream')];
      console.log(events.defaultMaxListeners++, stream.getDefaultHighWaterMark(true), stream.Readable.prototype.extra);
      stream.setDefaultHighWaterMark(true, 1);
      stream.Readable.prototype.extra = 1;`;
    expect([(await run(source)).lines, (await run(source)).lines]).toEqual(Array(2).fill(['10 16 undefined']));
  });

  it('is garbage after its run', async () => {
    setFlagsFromString('--expose-gc');
    const collect = runInNewContext('gc') as () => void;
    const heapAfterRun = async (): Promise<number> => {
      await run(`const big = (globalThis.big = new Array(4e6).fill(1.5));
        new (require('async_hooks').AsyncLocalStorage)().enterWith(big);
        require('diagnostics_channel').subscribe('x', () => big);
        require('http').createServer(() => big).listen(80, () => fetch('http://localhost'));
        Array.prototype.extra = () => big;
        setTimeout(process.exit, 100);`);
      collect();
      return process.memoryUsage().heapUsed;
    };
    const first = await heapAfterRun();
    await heapAfterRun();
    // One array takes 32 MB.
    expect((await heapAfterRun()) - first).toBeLessThan(16e6);
  });

  it.each([
    ["require('child_process').spawn(process.execPath, ['main.js'])", 'child_process.spawn for `node`'],
    ["require('child_process').fork('x')", 'child_process.fork'],
    ["require('module').register('./rewrite.js')", 'module.register'],
    ["require('cluster').fork()", 'cluster.fork'],
    ["require('domain').create()", 'domain.create'],
    ["require('crypto').generateKeyPairSync('dsa')", 'a new key pair of the type dsa'],
    ['for (const end = Date.now() + 5000; Date.now() < end; );', 'a busy wait of more than 100 ms'],
  ])('ends the run if it runs %s, even inside try', async (source, what) => {
    await expect(run(`try { ${source} } catch {}`)).rejects.toThrow(`api used ${what}, which cannot be simulated.`);
  });
});

describe('a refusal', () => {
  it.each([
    ["require('cluster').fork()", 'main.js:1:20'],
    ["require('outer')()", 'the package `inner`, for `outer`'],
  ])('of %s names the caller', async (source, caller) => {
    const files = {
      'main.js': source,
      'node_modules/outer/index.js': "module.exports = () => { require('inner')() };",
      'node_modules/inner/index.js': "module.exports = () => { require('cluster').fork() };",
    };
    await expect(runProject(files)).rejects.toThrow(`cannot be simulated. The call came from ${caller}.`);
  });

  it.each([
    "require('child_process').execSync('git status')",
    "require('child_process').spawn('git')",
    "require('child_process').execFile('git', (error) => process.exit(1))",
  ])('takes the place of the crash after %s', async (source) => {
    await expect(run(source)).rejects.toThrow(/^api used child_process.\w+ for `git`, which cannot be simulated/);
  });

  it('follows a blocking wait for a thread, except in a listener for `exit`', async () => {
    const start = `new (require('worker_threads').Worker)('setInterval(() => {}, 10)', { eval: true }).unref();
      const wait = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1000);`;
    await expect(run(`${start} wait();`)).rejects.toThrow('api used Atomics.wait for another thread');
    expect(await run(`${start} process.on('exit', wait);`)).toMatchObject({
      status: 0,
      substitutions: [expect.stringContaining('last lines')],
    });
  });
});

describe('a substitution', () => {
  it.each([
    ["try { require('child_process').execSync('git status') } catch {}", 'the program `git` was missing'],
    [
      "require('module').register('import-in-the-middle/hook.mjs')",
      'the import hooks of a tracing library were ignored',
    ],
  ])('is noted for %s', async (source, text) => {
    expect(await run(source)).toEqual({ status: 0, lines: [], substitutions: [text] });
  });
});

describe('a worker thread', () => {
  it('is paused and killed with its process', () =>
    withBed(async (bed) => {
      bed.add(
        'api',
        programOf("new (require('worker_threads').Worker)('setInterval(() => console.log(1), 100)', { eval: true })"),
      );
      bed.at(250, () => bed.pause('api'));
      bed.at(1000, () => bed.resume('api'));
      bed.at(1080, () => bed.kill('api'));
      await bed.run(2000);
      expect(bed.lines.map(({ atMs }) => Math.round(atMs / 100))).toEqual([1, 2, 10]);
    }));
});

describe('the flags of node', () => {
  it('preload modules and read variables', async () => {
    const files = {
      'main.js': 'console.log(order, process.env.A, process.env.B, process.argv.slice(2));',
      'first.js': "globalThis.order = ['require'];",
      'second.mjs': "order.push(await 'import');",
      '.env': 'A=file\nB=file',
    };
    const { lines } = await runProject(files, {
      args: ['--port'],
      env: { B: 'given', NODE_OPTIONS: '--max_old_space_size=512 --import ./second.mjs' },
      nodeOptions: ['--env-file=.env', '-r', './first', '--import', 'tsx'],
    });
    expect(lines).toEqual(["[ 'require', 'import' ] file given [ '--port' ]"]);
  });

  it('can make unhandled rejections harmless', async () => {
    const files = { 'main.js': "Promise.reject(new Error('lost'));" };
    expect((await runProject(files)).status).toBe(1);
    expect((await runProject(files, { nodeOptions: ['--unhandled-rejections=warn'] })).status).toBe(0);
  });

  it.each([
    [{ nodeOptions: ['--watch'] }, 'The Node.js flag `--watch` is not supported in the simulator.'],
    [{ nodeOptions: ['-r'] }, 'The Node.js flag `-r` needs a value.'],
    [{ entry: 'dist/main.js' }, 'dist/main.js does not exist.'],
  ])('are checked before the run: %j', (options, message) => {
    expect(() => nodeProgram({ ...writeProject({ 'main.js': '' }), ...options })).toThrow(message);
  });
});

describe("the clients' process", () => {
  const clientsRunning = (main: (machine: Machine) => unknown): Program => {
    const program = harnessProgram();
    return {
      ...program,
      start(machine) {
        machine.after(0, () => main(machine));
        return program.start(machine);
      },
    };
  };

  it('simulates time, randomness and fetch for code that was loaded normally', async () => {
    const once = () =>
      withBed(async (bed) => {
        bed.add('api', programOf("require('http').createServer((_, response) => response.end('pong')).listen(80);"));
        const main = async (): Promise<void> => {
          await sleep(30_000);
          // This is how pg logs in.
          console.log(
            await subtle
              .digest('SHA-1', webcrypto.getRandomValues(new Uint8Array(8)))
              .then((hash) => Buffer.from(hash)),
          );
          const response = await fetch('http://api/', { signal: AbortSignal.timeout(1000) });
          console.log(await response.text(), Math.round(performance.now() / 1000), randomUUID(), crypto.randomUUID());
        };
        bed.add('clients', clientsRunning(main));
        await bed.run(40_000);
        expect(bed.exits).toEqual([]);
        return bed.printed();
      });
    const lines = await once();
    expect(lines).toEqual([expect.stringMatching(/^<Buffer /), expect.stringMatching(/^pong 30 /)]);
    expect(await once()).toEqual(lines);
  });

  it('ends the run with an uncaught error', async () => {
    const failing = withBed(async (bed) => {
      bed.add(
        'clients',
        clientsRunning(() => Promise.reject(new Error('a bug in an action'))),
      );
      await bed.run(10);
    });
    await expect(failing).rejects.toThrow('a bug in an action');
  });
});
