// Writing the current value again is not read-only: if that write were linearized early, it could be missing later.
import type { Model } from '../types.ts';
import { casRegister } from './cas-register.ts';

/** An operation of `register`. */
export type RegisterInput<V> = { readonly action: 'read' } | { readonly action: 'write'; readonly value: V };

/** A read/write register. A read returns the value, and a write has no output. Values are compared as JSON. */
export function register<V>(options: { readonly initial: V }): Model<V, RegisterInput<V>, V> {
  // Without compare-and-set, lost operations have no output to assume.
  const { supposeLost: _, ...model } = casRegister(options);
  return { ...model, name: 'register' };
}
