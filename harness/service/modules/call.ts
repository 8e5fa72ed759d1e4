/** What the functions of a user's module receive. */
import type { Json } from '../../core/model/types.ts';

/**
 * Sends one request with `value` to a stub, and resolves to the answer's body. It has no timeout. It rejects if the connection breaks,
 * and with a `DependencyError` unless the status is 2xx. A store resolves to null for a key without a value.
 *
 * @example await dependency(key, { signal })
 */
export type ModuleDependency = (<Body = Json>(
  value: unknown,
  options?: { readonly signal?: AbortSignal | undefined },
) => Promise<Body>) & {
  /** Such as `http://pay.example`, for an HTTP client of your own. */
  readonly url: string;
  /** Writes to a stub that is a store. */
  put(key: string, value: unknown): Promise<void>;
};

/** A dependency answered with a status other than 2xx. */
export interface DependencyError extends Error {
  readonly status: number;
  /** By names in lower case, such as `retry-after`. */
  readonly headers: Readonly<Record<string, string | undefined>>;
}

/** The argument of a module's `setup`. */
export interface ModuleContext {
  /** The first of `dependencies`. */
  readonly dependency: ModuleDependency;
  /** The stubs that the contracts name, such as the workers of a fan-out, or production and then its shadow. */
  readonly dependencies: readonly ModuleDependency[];
}

/** The argument of a module's operation or hook. */
export interface ModuleCall<Input = unknown> extends ModuleContext {
  /** The key, lock or user that the call is about. Empty if there is none. */
  readonly key: string;
  readonly input: Input;
  /** Aborts when the call is canceled, which happens only in operations such as `callAndCancel`. */
  readonly signal: AbortSignal;
}
