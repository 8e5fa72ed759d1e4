/** Collects everything that the built-in reader cannot read, so that one error names all of it. */

export type Variables = ReadonlyMap<string, string>;

export interface Context {
  /** Shown with each problem: `services.db.ports[0]`, or a file. */
  readonly path: string;
  /** The base of relative paths. */
  readonly folder: string;
  readonly variables: Variables;
  readonly problems: Set<string>;
}

class Problem extends Error {}

/** Abandons the current value. `reason` continues a sentence that starts with the value's path. */
export function refuse(reason: string): never {
  throw new Problem(reason);
}

export const report = ({ path, problems }: Context, reason: string): void =>
  void problems.add(`${path === '' ? 'the file' : `\`${path}\``} ${reason}`);

/** Reads the value under `key`. If it is refused, records the reason and returns undefined. */
export function within<T>(parent: Context, key: string | number, read: (at: Context) => T): T | undefined {
  const path = typeof key === 'number' ? `${parent.path}[${key}]` : [parent.path, key].filter(Boolean).join('.');
  const at = { ...parent, path };
  try {
    return read(at);
  } catch (error) {
    if (!(error instanceof Problem)) throw error;
    report(at, error.message);
    return undefined;
  }
}
