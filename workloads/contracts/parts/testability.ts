/** Whether a user's implementation can be tested for a pattern. The reference and `pitchpole explain` say it in the same words. */

import type { PatternDefinition } from './definition.ts';
import { functionNameOf } from './definition.ts';

export function testabilityOf(mechanism: string, pattern: PatternDefinition<unknown>): string {
  if ('notCheckable' in pattern) return `No: ${pattern.notCheckable}.`;
  const needs = pattern.scenarios.map((scenario) => (scenario.needs ?? []).map(({ text }) => text));
  const least = needs.filter((own) => !needs.some((other) => other.length < own.length && isPartOf(other, own)));
  const required = [...new Set(least.map((texts) => texts.join(' and ')))].join(', or ');
  const optional = [...new Set(needs.flat())].filter((text) => !least.flat().includes(text)).join('; ');
  return [
    `Yes, with \`${functionNameOf(mechanism)}\`.`,
    required && ` It needs ${required}.`,
    optional && ` More scenarios run with: ${optional}.`,
  ].join('');
}

const isPartOf = (part: readonly string[], whole: readonly string[]): boolean =>
  part.every((text) => whole.includes(text));
