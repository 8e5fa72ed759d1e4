/**
 * Decides what a process gets for a native addon. One on the allow list runs for real. Any other first fails to load, because many
 * packages then use JavaScript. A package that cannot do without it is loaded again, with a stand-in that is refused when it is called.
 */
import { SimulationRefusal } from '#harness/core/util/errors';
import { dependencyOf } from '#harness/core/util/stack';
import type { Loader } from './loader.ts';
import { loadNative } from './native.ts';
import type { Package } from './packages.ts';

/** These only compute. They get their salt from `node:crypto`. */
const allowedByDefault = ['bcrypt', 'argon2'];

/** A module that is being evaluated. */
interface Frame {
  readonly path: string;
  readonly isCommonJs: boolean;
  /** The addons that failed to load for it, or for a module that it required in vain. */
  readonly denied: string[];
}

export class Addons {
  readonly #loader: Loader;
  readonly #allowed: readonly string[];
  readonly #frames: Frame[] = [];
  /** The addons without which a package has failed. */
  readonly #needed = new Set<string>();
  /** Those of the last module that failed. */
  #lastDenied: readonly string[] = [];

  /** @param allowed the names of more packages whose addons may run */
  constructor(loader: Loader, allowed: readonly string[]) {
    this.#loader = loader;
    this.#allowed = [...allowedByDefault, ...allowed];
  }

  /** Returns the exports of the `.node` file at `path`. */
  load(path: string): unknown {
    const { owner, files, problems } = this.#loader;
    const importer = this.#frames.findLast(
      (frame) => frame.path !== path && this.#packageOf(frame.path)?.cpu === undefined,
    );
    const [own, user] = [dependencyOf(path)?.name, importer && dependencyOf(importer.path)?.name];
    const isInPlatformPackage = this.#packageOf(path)?.cpu !== undefined;
    const name = (isInPlatformPackage ? user : undefined) ?? own ?? path.slice(path.lastIndexOf('/') + 1);
    if (this.#allowed.includes(name)) return loadNative(owner, name, files.sourceOf(path) ?? path);
    const what = `the native addon of \`${name}\``;
    const advice = `If it only computes, without files, network, clock or randomness, add \`addons: ['${name}']\` to the service in \`programs\`. Otherwise run on containers.`;
    // A module that imports an ES module cannot catch its error, so only CommonJS has a second chance.
    if (user === undefined || importer?.isCommonJs !== true || this.#needed.has(path)) {
      const isSettingUp = (): boolean =>
        user !== undefined && dependencyOf(this.#frames.at(-1)?.path ?? '')?.name === user;
      return standIn(() => (isSettingUp() ? undefined : owner.refuse(what, advice)));
    }
    const error = Object.assign(new Error(`${what} cannot be simulated`), { code: 'ERR_DLOPEN_FAILED' });
    problems.explainAs(
      error,
      new SimulationRefusal(`${owner.machine.id} used ${what}, which cannot be simulated.`, advice),
    );
    this.#frames.at(-1)?.denied.push(path);
    throw error;
  }

  /** Evaluates the module at `path`. */
  evaluating<T>(path: string, isCommonJs: boolean, evaluate: () => T): T {
    const frame: Frame = { path, isCommonJs, denied: [] };
    this.#frames.push(frame);
    try {
      const result = evaluate();
      if (frame.denied.some((addon) => !this.#needed.has(addon))) {
        this.#loader.owner.machine.substitute(
          `\`${dependencyOf(path)?.name ?? 'the application'}\` ran without a native addon`,
        );
      }
      return result;
    } catch (error) {
      this.#lastDenied = frame.denied;
      this.#frames.at(-2)?.denied.push(...frame.denied);
      throw error;
    } finally {
      this.#frames.pop();
    }
  }

  /** Whether the module that has just failed should be loaded again, now with stand-ins. */
  needsStandIns(path: string, parent: string | undefined): boolean {
    const denied = this.#lastDenied.filter((addon) => !this.#needed.has(addon));
    const name = dependencyOf(path)?.name;
    if (denied.length === 0 || name === undefined || path.endsWith('.node')) return false;
    const { name: user, optionalDependencies = {}, peerDependenciesMeta } = this.#packageOf(parent ?? '') ?? {};
    if (user === name || name in optionalDependencies || peerDependenciesMeta?.[name]?.optional) return false;
    for (const addon of denied) this.#needed.add(addon);
    return true;
  }

  #packageOf(path: string): Package | undefined {
    const dependency = dependencyOf(path);
    return dependency && this.#loader.files.packageAt(dependency.folder);
  }
}

/** Has every property. A call runs `called`, and returns another stand-in. */
function standIn(called: () => void): object {
  const use = (): object => {
    called();
    return standIn(called);
  };
  // A class, so that a package can extend it.
  return new Proxy(class {}, {
    apply: use,
    construct: use,
    get(target, key) {
      if (key === Symbol.toPrimitive) return () => '';
      if (key === Symbol.iterator) return [][Symbol.iterator].bind([]);
      if (typeof key === 'symbol' || key === 'then' || key === '__esModule' || key in target)
        return Reflect.get(target, key);
      Reflect.set(target, key, standIn(called));
      return Reflect.get(target, key);
    },
  });
}
