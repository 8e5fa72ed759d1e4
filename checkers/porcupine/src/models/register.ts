// One cell, read and written as a whole. A write of the value that is there already is still a write: taken early, it
// might be missing later, so it is not read-only.
import type { Model } from '../types.ts';
import { casRegister } from './cas-register.ts';

export type RegisterInput<V> = { readonly action: 'read' } | { readonly action: 'write'; readonly value: V };

/** Outputs: a read's is the value, `undefined` if it was not seen; a write has none. Values are JSON, compared by value. */
export function register<V>(options: { readonly initial: V }): Model<V, RegisterInput<V>, V> {
  // One that is never asked to compare and set, and so has nothing to suppose.
  const { supposeLost: _, ...model } = casRegister(options);
  return { ...model, name: 'register' };
}
