/** The pattern of generated histories. A script finds the bug that its author had in mind, and this looks for the others. */

import { seconds } from '#harness/core/model/define';
import { defined } from '#harness/core/util/defined';
import { nemesesOfSearch } from '../../search/moves.ts';
import type { PatternDefinition, Plan, ScenarioDefinition } from './definition.ts';

export type CheckablePattern<Promises> = Exclude<PatternDefinition<Promises>, { readonly notCheckable: string }>;

export const defaultDuration = seconds(50);

export const generatedHistories = {
  title: 'Generated histories',
  card: {
    section: 'Generated histories',
    symptoms:
      'A promise is broken only after many operations, or after an unusual order of faults, hooks and silences.',
    detection: 'Search further with --search, since each round turns on other faults and hooks.',
  },
};

/** @param scenario its steps call `runSearch` */
export const generatedPattern = <Promises>(
  mechanism: string,
  scenario: ScenarioDefinition<Promises>,
): CheckablePattern<Promises> => ({
  id: `${mechanism}/generated`,
  ...generatedHistories,
  symptoms: [],
  scenarios: [
    {
      ...scenario,
      plan(given) {
        const plan = scenario.plan(given);
        const nemeses = [...new Set([...(plan.nemeses ?? []), ...nemesesOfSearch(given.service)])];
        const steps: Plan['steps'] = (controls) =>
          plan.steps({
            ...controls,
            ...defined({ maintenance: given.maintenance, tolerates: given.service.tolerates }),
          });
        return { ...plan, steps, nemeses, duration: defaultDuration, isOpenEnded: true, hasEpisodes: true };
      },
    },
  ],
});
