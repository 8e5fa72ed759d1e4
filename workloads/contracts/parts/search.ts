/** The pattern of generated histories. A script finds the bug that its author had in mind, and this looks for the others. */
import { seconds } from '../../../harness/core/model/define.ts';
import type { PatternDefinition, ScenarioDefinition } from './definition.ts';

const defaultDuration = seconds(50);

/** @param scenario its steps call `generate` */
export const generatedPattern = <Promises>(
  mechanism: string,
  scenario: ScenarioDefinition<Promises>,
): PatternDefinition<Promises> => ({
  id: `${mechanism}/generated`,
  title: 'Generated histories',
  card: {
    section: 'Generated histories',
    symptoms:
      'A promise is broken only after many operations, or after an unusual order of faults, hooks and silences.',
    detection: 'Search further with --duration or --seeds, since each episode turns on other faults and hooks.',
  },
  symptoms: [],
  scenarios: [
    {
      ...scenario,
      plan: (given) => ({ ...scenario.plan(given), duration: defaultDuration, isOpenEnded: true, hasEpisodes: true }),
    },
  ],
});
