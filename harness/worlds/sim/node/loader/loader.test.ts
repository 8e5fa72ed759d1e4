import { spawnSync } from 'node:child_process';
import { Session } from 'node:inspector';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type Files, runProject, writeProject } from '../testing/project.ts';

const dualPackage: Files = {
  'node_modules/dual/package.json': {
    exports: { '.': { custom: './custom.cjs', import: './a.mjs', require: './a.cjs' }, './parts/*': './lib/*.cjs' },
  },
  'node_modules/dual/a.mjs': "export default 'import';",
  'node_modules/dual/a.cjs': "module.exports = 'require';",
  'node_modules/dual/custom.cjs': "module.exports = 'custom';",
  'node_modules/dual/lib/b.cjs': "exports.part = 'b';",
};

/** Each of these must print the same as in the real Node.js. */
const projects: Record<string, Files> = {
  'CommonJS with cycles, JSON, folders and the cache': {
    'main.js': `#!/usr/bin/env node
      exports.early = 1;
      console.log(require('./b').sawEarly, require('./data').n, require('./folder'), require('old'), this === exports);
      delete require.cache[require.resolve('./b')];
      console.log(require('./b').loads, require.main === module, module.children.length > 0, require.resolve('fs'));
      for (const name of ['./none', 'dual/hidden', './broken']) try { require(name) } catch (e) { console.log(e.code, e.name) }
      return;`,
    'b.js': "exports.sawEarly = require('./main').early; exports.loads = global.loads = (global.loads ?? 0) + 1;",
    'broken.js': 'let let',
    'data.json': '\uFEFF{"n": 2}',
    'folder/index.js': 'module.exports = require.main === module;',
    'node_modules/old/package.json': { main: 'lib' },
    'node_modules/old/lib/index.js': "module.exports = 'old';",
    ...dualPackage,
  },
  'every form of import and export': {
    'main.mjs': `
      import anonymous, * as all from './forms.mjs'
      import { count, increment, 'odd name' as odd, self, inner } from './forms.mjs'
      import value from './value.mjs'
      import Class from './class.mjs'
      import data from './data.json' with { type: 'json' }
      import legacy, { named } from './legacy.cjs'
      const before = count
      increment()
      console.log(before, count, { count }, odd, self(), self\`\`, anonymous(), value, new Class().n, inner.x, data);
      console.log(Object.keys(all), all[Symbol.toStringTag], legacy, named, (await import('./passes.mjs')).named, typeof require, this);`,
    'forms.mjs': `
      export let count = 0, [first, { second = 2 }] = [1, {}];
      export function increment() { count++ }
      export function self() { return typeof this }
      const local = 'odd'; export { local as 'odd name' };
      export * from './inner.mjs'; export * as inner from './inner.mjs'; export { x as renamed } from './inner.mjs';
      export default function () { return 'anonymous' }`,
    'inner.mjs': "export const x = 1, count = 'hidden'; export default 'not passed on';",
    'value.mjs': 'export default (1, 2)\n;[].length',
    'class.mjs': 'export default class { n = 3 }\n[].length',
    'passes.mjs': "export * from './legacy.cjs';",
    'legacy.cjs': 'exports.named = 4;',
    'data.json': { n: 5 },
  },
  'local names that hide imported ones': {
    'main.mjs': `
      import { a } from './a.mjs';
      const seen = [((a) => a)(1), (({ a = 2 }) => a)({}), (function a() { return typeof a })(), { a: 3 }.a, { [a]: 4 }];
      (() => { { var a = 5 } seen.push(a) })();
      (function (b = a) { var a = 6; seen.push(b, a) })();
      { const a = 7; seen.push({ a }) }
      for (const a of [8]) seen.push(a);
      try { throw 9 } catch (a) { seen.push(a) }
      switch (a) { case 'imported': let a = 10; seen.push(a) }
      a: for (;;) break a;
      class B { a = a; static a() { return a } }
      const { other = a } = {};
      if (seen.length === 0) a();
      console.log(seen, new B(), B.a(), other, a);`,
    'a.mjs': "export const a = 'imported';",
  },
  'cycles of ES modules': {
    'main.mjs':
      "import { late } from './b.mjs'; export function hoisted() { return 1 } export const x = 2; console.log(late());",
    'b.mjs': `import { hoisted, x } from './main.mjs';
      console.log(hoisted()); try { x } catch (e) { console.log(e.name) } export const late = () => x;`,
  },
  'top-level await': {
    'main.mjs': `import { v } from './slow.mjs'; import './sibling.mjs'; import './waits.mjs';
      for await (const each of [v]) console.log('main', each);
      for (let i = 0; i < 2; i++) await import('./throws.mjs').catch((e) => console.log(e.message));`,
    'slow.mjs': "console.log('slow starts'); export const v = await new Promise((r) => setTimeout(r, 5, 'done'));",
    'sibling.mjs': "console.log('sibling');",
    'waits.mjs': "import { v } from './slow.mjs'; console.log('waits', v);",
    'throws.mjs': "console.log('once'); await 0; throw new Error('failed');",
  },
  'a top-level await that never settles': { 'main.mjs': "console.log('waiting'); await new Promise(() => {});" },
  'export conditions, #imports, import.meta and createRequire': {
    'main.js': `
      import { createRequire } from 'node:module'; import { basename } from 'path';
      import dual from 'dual'; import { part } from 'dual/parts/b'; import own from '#own'; import self from 'app/own';
      const require = createRequire(import.meta.url);
      console.log(dual, require('dual'), part, own, self, require('node:timers').setTimeout === setTimeout);
      console.log([import.meta.url, import.meta.filename, import.meta.resolve('dual')].map((each) => basename(each)));
      console.log(import.meta.dirname === process.cwd(), await import('none').catch((e) => e.code));`,
    'package.json': { name: 'app', type: 'module', imports: { '#own': './own.js' }, exports: { './own': './own.js' } },
    'own.js': "export default 'own';",
    ...dualPackage,
  },
  'ES modules from CommonJS': {
    'main.cjs': `
      const loaded = require('./detected.js');
      console.log(loaded.default, loaded.__esModule, require('./replaces.mjs'));
      try { require('./async.mjs') } catch (e) { console.log(e.code) }
      import('./async.mjs').then(({ v }) => console.log(v))
        .then(() => Function('return (name) => import(name)')()('node:timers'))
        .then((timers) => console.log(timers.setTimeout === setTimeout));`,
    'detected.js': 'export default 1;',
    'replaces.mjs': "const v = 2; export { v as 'module.exports' };",
    'async.mjs': 'export const v = await 3;',
  },
  'files that the program has written or deleted': {
    'main.cjs': `
      const fs = require('fs'), attempt = (name) => { try { return require(name) } catch (e) { return e.code } };
      fs.writeFileSync('db.json', '"new"'); fs.rmSync('gone.js'); console.log(attempt('./made'));
      fs.writeFileSync('made.js', 'module.exports = require("dual")');
      console.log(attempt('./db.json'), attempt('./gone'), attempt('./made'));
      fs.mkdirSync('node_modules/plugin'); fs.writeFileSync('node_modules/plugin/index.js', 'module.exports = 1');
      fs.writeFileSync('late.mjs', 'export default 2');
      import('./late.mjs').then((late) => console.log(attempt('host')(), late.default));`,
    'db.json': '"old"',
    'gone.js': '',
    'node_modules/host/index.js': "module.exports = () => require('plugin');",
    ...dualPackage,
  },
  'hooks into require': {
    'main.cjs': `
      const Module = require('node:module'), { _resolveFilename } = Module;
      Module._resolveFilename = (name, ...rest) => _resolveFilename(name.replace('@/', './'), ...rest);
      require.extensions['.txt'] = (module, path) => module._compile('module.exports = "text"', path);
      console.log(require('@/a.txt'), Module.isBuiltin('fs'), Module.builtinModules.includes('net'));`,
    'a.txt': '',
  },
};

describe('the module loader', () => {
  it.each(Object.entries(projects))('behaves like Node.js for %s', async (_, files) => {
    const { root, entry } = writeProject(files);
    const { status, stdout } = spawnSync(process.execPath, [entry], { cwd: root, env: {}, encoding: 'utf8' });
    expect(stdout).not.toBe('');
    expect(await runProject(files)).toEqual({ status, lines: stdout.split('\n').slice(0, -1) });
  });

  it('applies --conditions, aliases and NODE_PATH', async () => {
    const main = "console.log(require('dual'), require('other/parts/b').part, require('shared'));";
    const files = { 'main.js': main, 'src/shared.json': [1], ...dualPackage };
    const options = { nodeOptions: ['-C', 'custom'], aliases: { other: 'dual' }, env: { NODE_PATH: './src' } };
    expect((await runProject(files, options)).lines).toEqual(['custom b [ 1 ]']);
  });

  it('says where to run npm ci if a dependency is missing', async () => {
    await expect(runProject({ 'api/main.mjs': "import 'express';", 'api/package.json': {} })).rejects.toMatchObject({
      code: 'missing',
      message: 'api cannot find `express`, which api/main.mjs imports.',
      hint: expect.stringMatching(/^Run `npm ci` in \/.*\/api,/),
    });
  });
});

describe('native addons', () => {
  const addon = { 'node_modules/fast/addon.node': '' };
  const needed = {
    'node_modules/fast/index.js': `let addon; try { addon = require('./addon') } catch { throw new Error('no binding') }
      addon.formats().png.alias = ['apng'];
      module.exports = () => addon.resize();`,
    ...addon,
  };

  it('let a package fall back to JavaScript, and are not blamed for a later crash', async () => {
    const result = await runProject({
      'main.js': "console.log(require('fast')); throw new Error('unrelated');",
      'node_modules/fast/index.js': "try { require('./addon') } catch { module.exports = 'fallback' }",
      ...addon,
    });
    expect([result.status, result.lines[0], result.substitutions]).toEqual([
      1,
      'fallback',
      ['`fast` ran without a native addon'],
    ]);
  });

  it('are missing for a package that lists them as optional', async () => {
    const { lines } = await runProject({
      'main.js': "console.log(require('codec'));",
      'node_modules/codec/package.json': { optionalDependencies: { fast: '*' } },
      'node_modules/codec/index.js': "try { module.exports = require('fast')() } catch { module.exports = 'fallback' }",
      ...needed,
    });
    expect(lines).toEqual(['fallback']);
  });

  it.each([
    ['main.js', "const fast = require('fast');"],
    ['main.mjs', "import fast from 'fast';"],
  ])('can be imported by %s, and are refused by name when they are called', async (name, source) => {
    expect(await runProject({ [name]: source, ...needed })).toEqual({ status: 0, lines: [] });
    await expect(runProject({ [name]: `${source} try { fast() } catch {}`, ...needed })).rejects.toMatchObject({
      message: 'api used the native addon of `fast`, which cannot be simulated. The call came from the package `fast`.',
      hint: expect.stringContaining("addons: ['fast']"),
    });
  });

  it('are really loaded if they are on the allow list', async () => {
    await expect(runProject({ 'main.js': "require('fast')", ...needed }, { addons: ['fast'] })).rejects.toMatchObject({
      hint: expect.stringContaining('It does not load ('),
    });
  });
});

describe('TypeScript', () => {
  const decorated = 'const named = (target: Function) => console.log(target.name);\n@named export class Service {}';

  it.each(['module', 'commonjs'])('follows tsconfig.json in a package of type %s', async (type) => {
    const { lines } = await runProject({
      'src/main.ts':
        "import { Color, type Shade } from './color.js'; import '@app/service'; console.log(Color.Blue as Shade);",
      'src/color.ts': 'export enum Color { Red, Blue }\nexport type Shade = number;',
      'src/service.ts': decorated,
      'package.json': { type },
      'tsconfig.json':
        '{ "extends": "./base.json", /* comment */ "compilerOptions": { "paths": { "@app/*": ["./src/*"] } } }',
      'base.json': { compilerOptions: { experimentalDecorators: true } },
    });
    expect(lines).toEqual(['Service', '1']);
  });

  it('reports the lines of the source in stack traces', async () => {
    const { lines } = await runProject({
      'main.ts': 'interface A {}\n\n\nawait 0;\nconsole.log(new Error().stack as A);',
    });
    expect(lines).toEqual(['Error', '    at main.ts:5:13']);
  });

  it('asks for a build if decorators need metadata', async () => {
    const compilerOptions = { experimentalDecorators: true, emitDecoratorMetadata: true };
    await expect(runProject({ 'main.ts': decorated, 'tsconfig.json': { compilerOptions } })).rejects.toMatchObject({
      message: expect.stringContaining('main.ts needs `emitDecoratorMetadata`'),
      hint: expect.stringContaining('dist/main.js'),
    });
  });
});

describe('the inspector', () => {
  it('stops at a breakpoint in an ES module, and gets source maps for TypeScript', async () => {
    const session = new Session();
    session.connect();
    onTestFinished(() => session.disconnect());
    const stops: unknown[] = [];
    const mapped: string[] = [];
    session.on('Debugger.scriptParsed', ({ params }) => params.sourceMapURL && mapped.push(params.url));
    session.on('Debugger.paused', ({ params: { callFrames } }) => {
      const request = {
        callFrameId: callFrames[0]?.callFrameId as string,
        expression: '[total, process.pid].join(" ")',
      };
      session.post('Debugger.evaluateOnCallFrame', request, (_, reply) => stops.push(reply));
      session.post('Debugger.resume');
    });
    session.post('Debugger.enable');
    session.post('Debugger.setBreakpointByUrl', { urlRegex: '^file:.*/stops\\.mjs$', lineNumber: 4 });
    await runProject({
      'stops.mjs': "import {\n  one,\n} from './one.ts';\nlet total = one;\ntotal++;\ndebugger;",
      'one.ts': 'export const one: number = 1;',
    });
    expect(stops).toMatchObject([{ result: { value: '1 101' } }, { result: { value: '2 101' } }]);
    expect(mapped).toContainEqual(expect.stringMatching(/^file:.*\/one\.ts$/));
  });
});
