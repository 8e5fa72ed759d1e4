/** The episodes and rounds of a generated history, as its notes record them. */

import { hookFault } from '../model/steps.ts';
import type { History, KnownViolation, Nanos, NodeEvent } from '../model/types.ts';
import type { Anomaly, Verdict } from '../model/verdict.ts';
import { type PlayedRound, suspectTimeOf } from '../search/lead-up.ts';
import { reproductionOf } from '../search/reproduction.ts';
import { episodeNote, type Round } from '../search/round.ts';
import { mostRelevant } from '../test/known.ts';
import type { LogLine } from '../trace/trace.ts';
import { faultStartText } from './fault-times.ts';

export type EpisodeStart = {
  /** Counted from 1. With the seed, it decides the kind of round, the faults and the hooks. */
  readonly number: number;
  /** The kind of its rounds, such as `overlapping outages`. */
  readonly kind: string;
  /** A fault may begin before the service has recovered from the last. */
  readonly overlaps: boolean;
  /** Its only round. Absent in a history of 0.11.0, whose episodes had several that were not stored. */
  readonly round?: Round;
};

/** The note that says what one round does. Data: a sentence. */
export const roundNote = 'round';

/** The note of a history that gave up with episodes left. Data: the number of the next one. */
export const nextEpisodeNote = 'next-episode';

export interface RecordedEpisode extends EpisodeStart {
  readonly from: Nanos;
  readonly rounds: readonly NodeEvent[];
}

export function episodesOf({ events }: Pick<History, 'events'>): RecordedEpisode[] {
  const episodes: (RecordedEpisode & { rounds: NodeEvent[] })[] = [];
  for (const event of events.filter(({ kind }) => kind === 'note')) {
    if (event.name === episodeNote) episodes.push({ ...(event.data as EpisodeStart), from: event.at, rounds: [] });
    if (event.name === roundNote) episodes.at(-1)?.rounds.push(event);
  }
  return episodes;
}

export const episodeAt = (episodes: readonly RecordedEpisode[], at: Nanos): RecordedEpisode | undefined =>
  episodes.findLast(({ from }) => from <= at);

/** The rounds that a history has stored. Undefined if it is of another kind of test, or of an earlier release. */
export function playedRoundsOf(history: History): PlayedRound[] | undefined {
  const played = episodesOf(history).flatMap(({ number, from, round }) => (round ? { number, from, round } : []));
  return played.length > 0 || history.header.changed?.isTrial ? played : undefined;
}

export const storedRoundsOf = (history: History | undefined): Round[] | undefined =>
  history && playedRoundsOf(history)?.map(({ round }) => round);

const maxRoundsShown = 12;

/** A title and one line for each round of its episode. Empty if there was none. */
export function roundsBefore(history: History, anomaly: Anomaly): string[] {
  const time = anomaly.at ?? history.endedAt;
  const episode = episodeAt(episodesOf(history), time);
  const rounds = episode?.rounds.filter(({ at }) => at <= time) ?? [];
  if (episode === undefined || rounds.length === 0) return [];
  const which = rounds.length > maxRoundsShown ? `The last ${maxRoundsShown} of ${rounds.length}` : 'The';
  const lines = rounds.slice(-maxRoundsShown).map(({ at, data }) => `${secondsText(at).padStart(10)}  ${data}`);
  const faults = episode.overlaps ? faultLines(history, rounds.at(-2)?.at ?? episode.from, time) : [];
  const title = `${which} rounds before it, in episode ${episode.number} (${episode.kind}):`;
  return [title, ...lines, ...faults, ...earlierWriteLines(history, anomaly, episode)];
}

/** Says so if a lost write is older than the episode in which it was missed. A loss shows only at the next read. */
function earlierWriteLines(history: History, { name, operations }: Anomaly, missedIn: RecordedEpisode): string[] {
  if (name !== 'lost-write') return [];
  const write = history.operations.find(({ index }) => operations?.includes(index));
  if (write === undefined) return [];
  const episode = episodeAt(episodesOf(history), write.calledAt);
  if (episode === undefined || episode.number === missedIn.number) return [];
  const origin = `${secondsText(write.calledAt)}, in episode ${episode.number} (${episode.kind})`;
  return [`Its first operation was at ${origin}. Any round since then may have caused the loss.`];
}

const maxFaultsShown = 8;

const secondsText = (time: Nanos): string => `${(time / 1e9).toFixed(1)} s`;

/** Lists the faults of an interval with their real times. The note of a round is written before them, and has only its plan. */
function faultLines({ faults }: History, from: Nanos, to: Nanos): string[] {
  const lines = faults
    .filter(({ nemesis, skipped }) => nemesis !== hookFault && skipped === undefined)
    .filter((fault) => fault.from <= to && (fault.until ?? to) >= from)
    .sort((a, b) => a.from - b.from)
    .slice(-maxFaultsShown)
    .map((fault) => {
      const end = fault.until === undefined ? '' : ` to ${secondsText(fault.until)}`;
      return `  ${fault.nemesis} from ${faultStartText(fault, secondsText)}${end}: ${fault.what}`;
    });
  return lines.length === 0 ? [] : ['The last faults, as they were injected:', ...lines];
}

/**
 * Adds its episode to each anomaly. The earliest anomalies also get the steps that led to them.
 *
 * @param readLogs is called only if there are stored rounds
 */
export function withEpisodes(
  verdicts: readonly Verdict[],
  history: History,
  readLogs = (): readonly LogLine[] => [],
): readonly Verdict[] {
  const timeOf = ({ at }: Anomaly): Nanos => at ?? history.endedAt;
  const byTime = verdicts.flatMap(({ anomalies }) => anomalies).sort((a, b) => timeOf(a) - timeOf(b));
  if (byTime.length === 0) return verdicts;
  const episodes = episodesOf(history);
  const played = playedRoundsOf(history);
  const logs = played === undefined ? [] : readLogs();
  const stepsTo = (anomaly: Anomaly): string[] =>
    played === undefined ? roundsBefore(history, anomaly) : reproductionOf(history, played, anomaly, logs);
  function placed(anomaly: Anomaly): Anomaly {
    const episode = episodeAt(episodes, played === undefined ? timeOf(anomaly) : suspectTimeOf(history, anomaly));
    const isFirstOfName = byTime.find(({ name }) => name === anomaly.name) === anomaly;
    const reproduction = isFirstOfName ? stepsTo(anomaly) : [];
    return {
      ...anomaly,
      ...(episode && { episode: episode.number }),
      ...(reproduction.length > 0 && { reproduction }),
    };
  }
  return verdicts.map((verdict) => ({ ...verdict, anomalies: verdict.anomalies.map(placed) }));
}

/** The first episode with an anomaly, after `withEpisodes`. A known one counts only if there is no other. */
export function failedEpisodeOf(verdicts: readonly Verdict[], known?: readonly KnownViolation[]): number | undefined {
  const all = verdicts.flatMap(({ anomalies }) => anomalies);
  const numbers = mostRelevant(all, known).flatMap(({ episode }) => episode ?? []);
  return numbers.sort((a, b) => a - b)[0];
}
