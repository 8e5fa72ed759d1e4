/**
 * The CommonJS modules of one process, and its `node:module`. `require` goes through the same underscored functions as
 * in Node, because tools such as module-alias and tsconfig-paths replace them.
 */
import { builtinModules, isBuiltin } from 'node:module';
import { dirname, extname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { outsideProcess } from '../process.ts';
import { type CompiledFile, compileSource } from './compile.ts';
import { createHookRegistry } from './hooks.ts';
import type { Loader } from './loader.ts';
import { moduleFolders } from './packages.ts';

interface ModuleRecord {
  id: string;
  filename: string;
  exports: unknown;
  require(specifier: string): unknown;
}

interface ResolveOptions {
  readonly paths?: readonly string[];
}

export class CommonJsLoader {
  /** The process's `node:module`. */
  readonly Module: ReturnType<typeof createModuleClass>;
  main: ModuleRecord | undefined;
  readonly #loader: Loader;

  constructor(loader: Loader) {
    this.#loader = loader;
    this.Module = createModuleClass(loader);
  }

  /** Returns the exports of a resolved module, and evaluates it first if this process has not yet. */
  load(path: string, parent?: ModuleRecord): unknown {
    const { Module } = this;
    if (path.startsWith('node:')) return this.#loader.owner.builtin(path.slice('node:'.length));
    const cached = Module._cache[path];
    if (cached !== undefined) return cached.exports;
    const module = new Module(path, parent);
    if (path === this.#loader.entry) this.main = Object.assign(module, { id: '.' });
    Module._cache[path] = module;
    try {
      this.#loader.addons.evaluating(path, true, () => module.load(path));
    } catch (error) {
      delete Module._cache[path];
      if (this.#loader.addons.needsStandIns(path, parent?.filename)) return this.load(path, parent);
      throw error;
    }
    return module.exports;
  }

  run(module: ModuleRecord, path: string, file: CompiledFile): void {
    const { esm } = this.#loader;
    if (file.format === 'module') {
      module.exports = esm.require(path);
      return;
    }
    const { exports } = module;
    const dynamicImport = (specifier: unknown) => esm.import(String(specifier), path);
    file.run.call(exports, exports, this.requireFor(module), module, path, dirname(path), dynamicImport);
  }

  requireFor(module: ModuleRecord): (specifier: string) => unknown {
    const { Module } = this;
    const require = (specifier: string): unknown => module.require(specifier);
    const resolve = (specifier: string, options?: ResolveOptions): string =>
      Module._resolveFilename(specifier, module, false, options);
    resolve.paths = (specifier: string) => (isBuiltin(specifier) ? null : [...moduleFolders(dirname(module.filename))]);
    require.resolve = resolve;
    require.main = this.main;
    require.cache = Module._cache;
    require.extensions = Module._extensions;
    return require;
  }
}

function createModuleClass(loader: Loader) {
  const { owner } = loader;
  const hooks = createHookRegistry(owner);

  return class Module implements ModuleRecord {
    // Only declared, because V8 is slow to define the fields of a class that is new in each process.
    declare id: string;
    declare filename: string;
    declare path: string;
    declare paths: string[];
    declare exports: unknown;
    declare loaded: boolean;
    declare children: Module[];
    declare parent: ModuleRecord | null;

    constructor(id = '', parent?: ModuleRecord) {
      this.id = id;
      this.filename = id;
      this.path = dirname(id);
      this.paths = [...moduleFolders(this.path)];
      this.exports = {};
      this.loaded = false;
      this.children = [];
      this.parent = parent ?? null;
      if (parent instanceof Module) parent.children.push(this);
    }

    require(specifier: string): unknown {
      return Module._load(specifier, this);
    }

    load(path: string): void {
      this.filename = path;
      (Module._extensions[extname(path)] ?? Module._extensions['.js'])?.(this, path);
      this.loaded = true;
    }

    _compile(source: string, path: string): void {
      const file = outsideProcess(() => compileSource(loader.files, path, source));
      loader.commonJs.run(this, path, file);
    }

    static Module: unknown = Module;
    static builtinModules = [...builtinModules];
    static globalPaths: string[] = [];
    static isBuiltin = isBuiltin;
    static register = hooks.register;
    static registerHooks = hooks.registerHooks;
    static findSourceMap = (): undefined => undefined;
    static syncBuiltinESMExports = (): void => {};
    static enableCompileCache = () => ({ status: 3 });
    static _nodeModulePaths = (folder: string): string[] => [...moduleFolders(folder)];
    static _cache: Record<string, ModuleRecord> = Object.create(null);

    static _extensions: Record<string, (module: ModuleRecord, path: string) => void> = {
      '.js': (module, path) => loader.commonJs.run(module, path, loader.compile(path) as CompiledFile),
      '.json'(module, path) {
        module.exports = JSON.parse(loader.files.readText(path));
      },
      '.node'(module, path) {
        module.exports = loader.addons.load(path);
      },
    };

    static createRequire = (from: string | URL): ((specifier: string) => unknown) => {
      const path = String(from).startsWith('file:') ? fileURLToPath(from) : String(from);
      return loader.commonJs.requireFor(new Module(path.endsWith('/') ? join(path, 'noop.js') : path));
    };

    static _load = (specifier: string, parent?: ModuleRecord): unknown => {
      const path = Module._resolveFilename(specifier, parent);
      return loader.commonJs.load(isBuiltin(path) && !path.startsWith('node:') ? `node:${path}` : path, parent);
    };

    static _resolveFilename = (
      specifier: string,
      parent?: ModuleRecord,
      _?: boolean,
      options?: ResolveOptions,
    ): string => {
      if (isBuiltin(specifier)) return specifier;
      const [folder, ...others] = options?.paths ?? [];
      if (folder === undefined)
        return loader.resolve(specifier, parent?.filename || join(owner.process.cwd(), 'noop.js'), 'require');
      try {
        return loader.resolve(specifier, join(folder, 'noop.js'), 'require');
      } catch (error) {
        if (others.length === 0) throw error;
        return Module._resolveFilename(specifier, parent, false, { paths: others });
      }
    };
  };
}
