/**
 * Gives each process global variables of its own. A global such as `setTimeout` becomes an accessor that looks at the
 * current process, and `globalThis` becomes a proxy that keeps what a program assigns.
 */
import { currentProcess, type Factory, type NodeProcess, outsideProcess } from '../process.ts';
import { undoAll } from '../replace.ts';

const realGlobal = globalThis as Record<PropertyKey, unknown>;
const { defineProperty, deleteProperty, getOwnPropertyDescriptor, ownKeys } = Reflect;

/** The undo step of each global that is an accessor at present. */
const installed = new Map<string, () => void>();

export function installGlobals(factories: Readonly<Record<string, Factory>>): () => void {
  for (const [name, create] of Object.entries(factories)) makePerProcess(name, create);
  makePerProcess('globalThis', createGlobalObject);
  makePerProcess('global', () => realGlobal.globalThis);
  return () => {
    undoAll([...installed.values()])();
    installed.clear();
  };
}

export const isPerProcess = (name: string): boolean => installed.has(name);

/** Without `create`, a process sees the real value until it assigns its own. */
function makePerProcess(name: string, create?: Factory): void {
  let real = getOwnPropertyDescriptor(realGlobal, name);
  const restore = (): void => void (real ? defineProperty(realGlobal, name, real) : deleteProperty(realGlobal, name));
  // Node's lazy globals redefine themselves when they are first used, so they must be in place for that.
  const withReal = <T>(action: () => T): T => {
    restore();
    try {
      return outsideProcess(action);
    } finally {
      real = getOwnPropertyDescriptor(realGlobal, name);
      defineProperty(realGlobal, name, accessor);
    }
  };
  let outer: { readonly value: unknown } | undefined;

  const accessor: PropertyDescriptor = {
    configurable: true,
    enumerable: real?.enumerable ?? false,
    get() {
      const owner = currentProcess();
      if (owner !== undefined) {
        const { globals } = owner;
        if (name in globals) return globals[name];
        if (create !== undefined) {
          globals[name] = create(owner);
          return globals[name];
        }
      }
      outer ??= { value: real?.get === undefined ? real?.value : withReal(() => realGlobal[name]) };
      return outer.value;
    },
    set(value: unknown) {
      const owner = currentProcess();
      if (owner !== undefined) owner.globals[name] = value;
      else outer = { value: withReal(() => Object.assign(realGlobal, { [name]: value })[name]) };
    },
  };
  if (!defineProperty(realGlobal, name, accessor)) return;
  installed.set(name, () => {
    if (getOwnPropertyDescriptor(realGlobal, name)?.get === accessor.get) restore();
  });
}

function createGlobalObject({ globals }: NodeProcess): object {
  // Registered symbols hold the state of the harness's libraries, such as the real connection pool of `fetch`.
  const inherits = (key: string | symbol): boolean => typeof key === 'string' || Symbol.keyFor(key) === undefined;
  // A variable that a program adds can also be read by its bare name.
  const claim = (key: string | symbol): void => {
    if (typeof key === 'string' && !installed.has(key)) makePerProcess(key);
  };
  const has = (key: string | symbol): boolean => {
    if (key in globals) return true;
    if (!inherits(key) || !(key in realGlobal)) return false;
    return typeof key !== 'string' || !installed.has(key) || realGlobal[key] !== undefined;
  };
  const get = (key: string | symbol): unknown => (key in globals || !inherits(key) ? globals[key] : realGlobal[key]);
  return new Proxy(globals, {
    get: (_, key) => get(key),
    has: (_, key) => has(key),
    ownKeys: () =>
      [...new Set([...ownKeys(realGlobal), ...ownKeys(globals)])].filter((key) => key in globals || inherits(key)),
    getPrototypeOf: () => Object.getPrototypeOf(realGlobal),
    getOwnPropertyDescriptor(_, key) {
      if (key in globals || !has(key)) return getOwnPropertyDescriptor(globals, key);
      const enumerable = getOwnPropertyDescriptor(realGlobal, key)?.enumerable;
      return enumerable === undefined ? undefined : { value: get(key), writable: true, enumerable, configurable: true };
    },
    set(_, key, value) {
      claim(key);
      return Reflect.set(globals, key, value);
    },
    defineProperty(_, key, descriptor) {
      claim(key);
      return defineProperty(globals, key, descriptor);
    },
  });
}
