/** What the definitions of all systems would otherwise repeat. */
import type { Control, DocumentCard, FailurePattern, Flaw, Scenario } from '../../../harness/core/model/target.ts';
import type { Json, VariantSettings } from '../../../harness/core/model/types.ts';

export const realSystem = { kind: 'system', worlds: ['docker'] } as const;

interface Weakness extends DocumentCard {
  readonly title: string;
  readonly scenario: Scenario;
  readonly expect: readonly string[];
  /** By name: the weak settings. Each runs in the pattern's scenario. */
  readonly flaws: Readonly<Record<string, Pick<Flaw, 'about' | 'switches'>>>;
  /** By name: what else must be acquitted, and how its scenario differs. */
  readonly controls?: Readonly<Record<string, { readonly about: string } & Partial<Scenario>>>;
}

export function weakness(
  id: string,
  { title, scenario, expect, flaws, controls = {}, ...card }: Weakness,
): FailurePattern {
  const over = (settings?: VariantSettings): VariantSettings => ({ ...scenario.settings, ...settings });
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
        scenario: { ...scenario, ...changes, settings: over(changes.settings) },
      }),
    ),
  };
}

/** `Target.leads` where `inspect` gives `{ leads, term }`. */
export function statedLeader(state: Json): { readonly term: number } | undefined {
  const { leads, term } = state as { readonly leads: boolean; readonly term: number };
  return leads ? { term } : undefined;
}

/** What a register that returns an old value is convicted of. */
export const staleValue = ['stale-read', 'nonlinearizable'] as const;
