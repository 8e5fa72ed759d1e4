/** What several faults come to together: all must have taken effect, but for those that found nothing to do. */
import type { Evidence } from '../model/types.ts';

export function allOf(parts: readonly Evidence[], separator: string): Evidence {
  const how = parts.length === 0 ? 'no node was named' : parts.map((part) => part.how).join(separator);
  const acted = parts.filter(({ nothingToDo }) => nothingToDo !== true);
  if (acted.length === 0) return { took: false, how, nothingToDo: true };
  return { took: acted.every(({ took }) => took), how };
}
