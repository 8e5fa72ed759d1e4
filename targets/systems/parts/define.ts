/** Shared helpers for defining systems and their patterns. */
import type { Control, DocumentCard, Scenario } from '#harness/core/model/target';
import type { Json, VariantSettings } from '#harness/core/model/types';
import type { FailurePattern, Flaw } from '../../catalogue/flaws.ts';

export const realSystem = { kind: 'system', worlds: ['docker'] } as const;

interface Weakness extends DocumentCard {
  readonly title: string;
  readonly scenario: Scenario;
  readonly expect: readonly string[];
  /** The weak settings, by name. Each runs in the pattern's scenario. */
  readonly flaws: Readonly<Record<string, Pick<Flaw, 'about' | 'switches' | 'documentation'>>>;
  /** Further configurations that must pass, by name, each with its changes to the scenario. */
  readonly controls?: Readonly<Record<string, { readonly about: string } & Partial<Scenario>>>;
}

/** Defines a pattern whose flaws are weak settings of a real system. */
export function weakness(
  id: string,
  { title, scenario, expect, flaws, controls = {}, ...card }: Weakness,
): FailurePattern {
  const mergeSettings = (settings?: VariantSettings): VariantSettings => ({ ...scenario.settings, ...settings });
  return {
    id,
    title,
    card,
    worlds: ['docker'],
    flaws: Object.entries(flaws).map(([name, flaw]) => ({ name, expect, scenario, ...flaw })),
    controls: Object.entries(controls).map(
      ([name, { about, ...changes }]): Control => ({
        name,
        about,
        scenario: { ...scenario, ...changes, settings: mergeSettings(changes.settings) },
      }),
    ),
  };
}

/** Implements `Target.leads` for a system whose `inspect` returns `{ leads, term }`. */
export function reportedLeader(state: Json): { readonly term: number } | undefined {
  const { leads, term } = state as { readonly leads: boolean; readonly term: number };
  return leads ? { term } : undefined;
}

/** The anomalies reported for a register that returns an old value. */
export const staleValue = ['stale-read', 'nonlinearizable'] as const;
