/** The pattern of generated histories. A script finds the bug that its author had in mind, and this looks for the others. */

import { seconds } from '#harness/core/model/define';
import { runsWith } from '#harness/core/model/revision';
import type { StepControls } from '#harness/core/model/steps';
import { defined } from '#harness/core/util/defined';
import { nemesesOfSearch } from '../../search/faults.ts';
import type { Generation } from '../../search/generation.ts';
import { runSearch } from '../../search/search.ts';
import { replayOldRun } from '../old-runs/episodes.ts';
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

/** @param scenario its steps call `generate` */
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
        const nemeses = [...new Set([...(plan.nemeses ?? []), ...nemesesOfSearch(given.service.changes)])];
        const steps: Plan['steps'] = (controls) =>
          plan.steps({ ...controls, ...defined({ maintenance: given.maintenance }) });
        return { ...plan, steps, nemeses, duration: defaultDuration, isOpenEnded: true, hasEpisodes: true };
      },
    },
  ],
});

/** The steps of a generated history. Resolves with what it contained. */
export const generate = (controls: StepControls, generation: Generation): Promise<string> =>
  hasStoredRounds(controls) ? runSearch(controls, generation) : replayOldRun(controls, generation);

export const hasStoredRounds = ({ soFar }: StepControls): boolean => runsWith('storedRounds', soFar().header);
