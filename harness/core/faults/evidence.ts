/** Combines the evidence of several faults. All must have taken effect, except those that had nothing to do. */
import type { Evidence } from '../model/types.ts';

export function allOf(parts: readonly Evidence[], separator: string): Evidence {
  const how = parts.length === 0 ? 'no nodes selected' : parts.map((part) => part.how).join(separator);
  const acted = parts.filter(({ nothingToDo }) => nothingToDo !== true);
  if (acted.length === 0) return { took: false, how, nothingToDo: true };
  const whole = { took: acted.every(({ took }) => took), how };
  return acted.some(({ torn }) => torn) ? { ...whole, torn: true } : whole;
}

/** Starts the evidence of a fault with several steps that never got to its last. */
export const notStaged = 'not staged: ';
