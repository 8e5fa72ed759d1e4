/** The pattern `generated` of a mechanism that acts on single calls: many short sequences, in place of one long history. */

import { formatDuration } from '#harness/core/measure/format';
import { seconds } from '#harness/core/model/define';
import { untestedNote } from '#harness/core/model/steps';
import type { Nanos } from '#harness/core/model/types';
import type { Checker } from '#harness/core/model/verdict';
import { defined } from '#harness/core/util/defined';
import type { ContractDefinition, Given, Plan, ScenarioDefinition } from '../definition.ts';
import type { CheckablePattern } from '../search.ts';
import { onBusyHost } from '../time/busy-host.ts';
import type { Sequences } from './definition.ts';
import type { Scale } from './draw.ts';
import { searchSequences } from './search.ts';
import { withRepetitions } from './verdict.ts';

interface SequencesScenario<Promises, Move>
  extends Pick<ScenarioDefinition<Promises>, 'about' | 'needs'>,
    Pick<ContractDefinition<Promises>, 'mechanism' | 'model'> {
  sequences(given: Given<Promises>): Sequences<Move>;
}

const defaultDuration = seconds(30);
const leastRounds = 2;
/** A sequence lasts several times as long, so in real time a longer one needs `--duration`. */
const longestTime = seconds(30);
/** Paces the sequences if no promise does. */
const defaultTime = seconds(1);

export const sequencesPattern = <Promises, Move>({
  mechanism,
  model,
  sequences,
  ...texts
}: SequencesScenario<Promises, Move>): CheckablePattern<Promises> => ({
  id: `${mechanism}/generated`,
  title: 'Generated sequences',
  card: {
    section: 'Generated sequences',
    symptoms: 'A promise is broken only at an unusual pace, after a pause, or in the moment when a time runs out.',
    detection: 'Search further with --seeds or --duration.',
  },
  symptoms: [],
  hasSequences: true,
  scenarios: [{ name: 'generated', ...texts, plan: (given) => planOf(sequences(given), model(given).map(onBusyHost)) }],
});

function planOf<Move>(sequences: Sequences<Move>, model: readonly Checker[]): Plan {
  const { adapt, nemeses = [], shows, count, periods = 4, timingAnomalies, timeoutAnomalies } = sequences;
  const promised = sequences.times.filter((time): time is Nanos => time !== undefined && time > 0);
  const scaleUpTo = (longest: Nanos): Scale => {
    const short = promised.filter((time) => time <= longest);
    const times = short.length > 0 ? short : [defaultTime];
    return { times, count, length: periods * Math.max(...times) };
  };
  const quickScale = scaleUpTo(longestTime);
  const duration = Math.max(defaultDuration, leastRounds * quickScale.length);
  return {
    ...defined({ adapt, shows }),
    nemeses: [...nemeses, 'pause'],
    duration,
    isOpenEnded: true,
    adaptRule: (rule) => withRepetitions(rule, timingAnomalies, timeoutAnomalies),
    async steps(controls) {
      const longest = controls.skipsIdleTime
        ? Number.POSITIVE_INFINITY
        : Math.max(longestTime, controls.duration / periods);
      const extent = { scale: scaleUpTo(longest), quickScale, effort: controls.duration / duration };
      const proof = await searchSequences(controls, sequences, extent, model);
      const tooLong = promised.find((time) => time > longest);
      if (tooLong === undefined) return proof;
      const minutes = Math.ceil((periods * tooLong) / seconds(60));
      const gap = `waited for the promised ${formatDuration(tooLong)}: shorten it, or give --duration ${minutes}m`;
      controls.note(untestedNote, `no sequence ${gap}`);
      return proof;
    },
  };
}
