/** A config file that is loaded again gives new targets. What was slow to prepare for the first one also serves them. */
import type { Target } from './target.ts';

const originals = new WeakMap<Target, Target>();

export function markAsReloaded(target: Target, original: Target): void {
  originals.set(target, original);
}

export const originalOf = (target: Target): Target => originals.get(target) ?? target;
