// The messages between the checker and its workers. All are structured-cloneable. Models contain functions and are not,
// so both sides import them by reference.
import type { Budget, CheckOptions, Model, Operation, Result } from '../types.ts';

/** Identifies a model that workers can import. */
export interface ModelReference {
  /**
   * The module to import: an absolute URL (`new URL('./model.js', import.meta.url)`), a package that the worker can
   * resolve, or `'porcupine-ts'`.
   */
  readonly module: string | { readonly href: string };
  /** The name of the export, which is a model or a function that returns one. */
  readonly name: string;
  /** The argument for that function. Must be structured-cloneable. */
  readonly options?: unknown;
}

/** A request to a worker. */
export interface Task {
  readonly model: { readonly module: string; readonly name: string; readonly options: unknown };
  /** One job per partition. */
  readonly jobs: readonly { readonly operations: readonly Operation[]; readonly configurations: number }[];
  readonly limits: Limits;
}

/** The limits that all jobs share. */
export interface Limits extends Pick<CheckOptions, 'explain'>, Pick<Budget, 'megabytes'> {
  /** A timestamp as returned by `Date.now`. */
  readonly deadline: number | undefined;
}

export function optionsOf({ deadline, megabytes, explain }: Limits, configurations: number): CheckOptions {
  const milliseconds = deadline === undefined ? undefined : Math.max(0, deadline - Date.now());
  return { budget: { configurations, milliseconds, megabytes }, explain };
}

/** A worker's response to a `Task`. `results` ends at the first invalid one. */
export type Answer = { readonly results: readonly Result<unknown>[] } | { readonly error: string };

export type AnyModel = Model<unknown, unknown, unknown>;

export function asTaskModel({ module, name, options }: ModelReference): Task['model'] {
  return { module: typeof module === 'string' ? module : module.href, name, options };
}

/** These names map to this package directly, because a worker may be unable to resolve them in some installations. */
const ownNames = ['porcupine-ts', 'pitchpole/porcupine-ts'];

export async function importModel({ module, name, options }: Task['model']): Promise<AnyModel> {
  const exports = (ownNames.includes(module) ? await import('../index.ts') : await import(module)) as Record<
    string,
    unknown
  >;
  const found = exports[name];
  const model: unknown = typeof found === 'function' ? (found as (options: unknown) => unknown)(options) : found;
  if (typeof model !== 'object' || model === null || !('step' in model) || typeof model.step !== 'function') {
    throw new TypeError(`the export \`${name}\` of ${module} is neither a model nor a function that returns one`);
  }
  return model as AnyModel;
}
