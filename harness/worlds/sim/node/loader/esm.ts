/** The ES modules of one process. A graph is first linked and then evaluated, as the language specifies. */
import { dirname } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { CompiledModule } from './compile.ts';
import type { Loader } from './loader.ts';
import { isPath } from './resolve.ts';

type Namespace = Record<string, unknown>;

interface ModuleRecord {
  readonly path: string;
  /** Undefined for everything that `require` loads. */
  readonly file: CompiledModule | undefined;
  readonly namespace: Namespace;
  /** The module's own exports, without those of `export *`. */
  getters: readonly (readonly [name: string, get: () => unknown])[];
  dependencies: readonly ModuleRecord[];
  body?: Iterator<void> | AsyncIterator<void>;
  hasStarted: boolean;
  /** Set while the module waits for a top-level `await`, its own or that of a dependency. */
  pending?: Promise<void> | undefined;
  failure?: { readonly error: unknown };
}

export class EsmLoader {
  readonly #loader: Loader;
  readonly #records = new Map<string, ModuleRecord>();
  /** What `require` has returned for each path. */
  readonly #required = new Map<string, unknown>();

  constructor(loader: Loader) {
    this.#loader = loader;
  }

  async import(specifier: string, importer: string): Promise<Namespace> {
    const linking: unknown[] = [];
    const record = this.#linkGraph(this.#loader.resolve(specifier, importer, 'import'), linking);
    // An async generator reaches its first `yield` a few microtasks later, and only then resumes synchronously.
    await Promise.all(linking);
    await this.#evaluate(record);
    return record.namespace;
  }

  require(path: string): unknown {
    if (this.#required.has(path)) return this.#required.get(path);
    const record = this.#linkGraph(path, []);
    if (reachable(record, ({ dependencies }) => dependencies).some(({ file }) => file?.hasTopLevelAwait)) {
      const message = 'require() cannot be used on an ESM graph with top-level await. Use import() instead.';
      throw Object.assign(new Error(message), { code: 'ERR_REQUIRE_ASYNC_MODULE' });
    }
    this.#evaluate(record);
    const exports = requiredForm(record.namespace);
    this.#required.set(path, exports);
    return exports;
  }

  #linkGraph(path: string, linking: unknown[]): ModuleRecord {
    const added: ModuleRecord[] = [];
    try {
      const record = this.#link(path, added, linking);
      for (const each of added) defineExports(each);
      return record;
    } catch (error) {
      for (const each of added) this.#records.delete(each.path);
      throw error;
    }
  }

  #link(path: string, added: ModuleRecord[], linking: unknown[]): ModuleRecord {
    const known = this.#records.get(path);
    if (known !== undefined) return known;
    const loader = this.#loader;
    const compiled = loader.compile(path);
    const file = compiled?.format === 'module' ? compiled : undefined;
    const record: ModuleRecord = {
      path,
      file,
      namespace: newNamespace(),
      getters: [],
      dependencies: [],
      hasStarted: false,
    };
    this.#records.set(path, record);
    added.push(record);
    if (file === undefined) return record;

    record.dependencies = file.requests.map((request) =>
      this.#link(loader.resolve(request, path, 'import'), added, linking),
    );
    let meta: object | undefined;
    const module = {
      link(getters: ModuleRecord['getters']): Namespace[] {
        record.getters = getters;
        return record.dependencies.map(({ namespace }) => namespace);
      },
      get meta(): object {
        meta ??= createImportMeta(loader, path);
        return meta;
      },
    };
    record.body = file.instantiate(module, (specifier: unknown) => this.import(String(specifier), path))();
    const linked = record.body.next();
    if (file.hasTopLevelAwait) linking.push(linked);
    return record;
  }

  /** Returns a promise only if the module has to wait. */
  #evaluate(record: ModuleRecord): Promise<void> | undefined {
    if (record.failure !== undefined) throw record.failure.error;
    if (record.hasStarted) return record.pending;
    record.hasStarted = true;
    const fail = (error: unknown): never => {
      record.failure = { error };
      throw error;
    };
    try {
      const waits = record.dependencies.flatMap((dependency) => this.#evaluate(dependency) ?? []);
      const running = waits.length === 0 ? this.#run(record) : Promise.all(waits).then(() => this.#run(record));
      record.pending = running?.then(() => {
        record.pending = undefined;
      }, fail);
      return record.pending;
    } catch (error) {
      return fail(error);
    }
  }

  #run(record: ModuleRecord): Promise<unknown> | undefined {
    const { path, file } = record;
    if (file === undefined) {
      record.getters = commonJsGetters(path, this.#loader.commonJs.load(path));
      defineExports(record);
      return undefined;
    }
    // The names that a CommonJS module exports are known only now.
    if (starSources(record).some((source) => source.file === undefined)) defineExports(record);
    const result = this.#loader.addons.evaluating(path, false, () => record.body?.next());
    return file.hasTopLevelAwait ? (result as Promise<unknown>) : undefined;
  }
}

const newNamespace = (): Namespace => Object.create(null, { [Symbol.toStringTag]: { value: 'Module' } });

/** `start` and all records that `next` leads to. */
function reachable(start: ModuleRecord, next: (record: ModuleRecord) => readonly ModuleRecord[]): ModuleRecord[] {
  const found = new Set([start]);
  for (const record of found) for (const other of next(record)) found.add(other);
  return [...found];
}

/** The module itself, followed by those whose names it passes on with `export *`. */
const starSources = (record: ModuleRecord): ModuleRecord[] =>
  reachable(
    record,
    ({ file, dependencies }) => file?.starExports.map((index) => dependencies[index] as ModuleRecord) ?? [],
  );

function defineExports(record: ModuleRecord): void {
  const getters = new Map<string, () => unknown>();
  for (const source of starSources(record)) {
    for (const [name, get] of source.getters) {
      if (!getters.has(name) && (source === record || name !== 'default')) getters.set(name, get);
    }
  }
  for (const name of [...getters.keys()].sort()) {
    if (name in record.namespace) continue;
    Object.defineProperty(record.namespace, name, { get: getters.get(name) as () => unknown, enumerable: true });
  }
}

function commonJsGetters(path: string, exports: unknown): ModuleRecord['getters'] {
  const hasNames = !path.endsWith('.json') && Object(exports) === exports;
  const names = hasNames ? Object.keys(exports as object).filter((name) => name !== 'default') : [];
  return [['default', () => exports], ...names.map((name) => [name, () => (exports as Namespace)[name]] as const)];
}

/** Node marks a module with a default export, so that code that was compiled to CommonJS finds that export. */
function requiredForm(namespace: Namespace): unknown {
  if ('module.exports' in namespace) return namespace['module.exports'];
  if (!('default' in namespace) || '__esModule' in namespace) return namespace;
  const marked = Object.create(null, Object.getOwnPropertyDescriptors(namespace));
  return Object.defineProperty(marked, '__esModule', { value: true, enumerable: true });
}

function createImportMeta(loader: Loader, path: string): object {
  const url = pathToFileURL(path).href;
  const resolve = (specifier: string): string => {
    if (isPath(specifier)) return new URL(specifier, url).href;
    const found = loader.resolve(specifier, path, 'import');
    return found.startsWith('node:') ? found : pathToFileURL(found).href;
  };
  return { dirname: dirname(path), filename: path, main: path === loader.entry, resolve, url };
}
