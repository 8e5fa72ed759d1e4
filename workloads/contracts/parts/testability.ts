/** Whether a user's implementation can be tested for a pattern. */

import type { Need, PatternDefinition } from './definition.ts';
import { functionNameOf } from './definition.ts';

export const describeNeed = ({ text, isForRealTime }: Need<never>): string =>
  isForRealTime ? `either the simulator or ${text}` : text;

/** For example: "Yes, with `bulkhead`. `healthy-neighbor` needs the operation `callOther`." */
export function testabilityOf(mechanism: string, pattern: PatternDefinition<unknown>): string {
  if ('notCheckable' in pattern) return `No: ${pattern.notCheckable}.`;

  const scenariosByNeed = new Map<string, string[]>();
  for (const { name, needs = [] } of pattern.scenarios) {
    for (const text of needs.map(describeNeed))
      scenariosByNeed.set(text, [...(scenariosByNeed.get(text) ?? []), `\`${name}\``]);
  }

  const sentences = [...scenariosByNeed].map(([need, names]) => {
    if (names.length === pattern.scenarios.length) return `The pattern needs ${need}.`;
    if (names.length === 1) return `${names[0]} needs ${need}.`;
    return `${names.slice(0, -1).join(', ')} and ${names.at(-1)} need ${need}.`;
  });
  return [`Yes, with \`${functionNameOf(mechanism)}\`.`, ...sentences].join(' ');
}
