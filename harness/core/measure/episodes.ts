/** The episodes and rounds of a generated history, as its notes record them. */
import type { History, Nanos, NodeEvent } from '../model/types.ts';
import type { Anomaly, Verdict } from '../model/verdict.ts';

/** The note that begins an episode, which lasts until the next. Data: an `EpisodeStart`. */
export const episodeNote = 'episode';

export type EpisodeStart = {
  /** Counted from 1. With the seed, it decides the kind of round, the faults and the hooks. */
  readonly number: number;
  /** The kind of its rounds, such as `overlapping outages`. */
  readonly kind: string;
  /** A fault may begin before the service has recovered from the last. */
  readonly overlaps: boolean;
};

/** The note that says what one round does. Data: a sentence. */
export const roundNote = 'round';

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

const maxRoundsShown = 12;

/** A title and one line for each round of its episode. Empty if there was none. */
export function roundsBefore(history: History, anomaly: Anomaly): string[] {
  const time = anomaly.at ?? history.endedAt;
  const episode = episodeAt(episodesOf(history), time);
  const rounds = episode?.rounds.filter(({ at }) => at <= time) ?? [];
  if (episode === undefined || rounds.length === 0) return [];
  const which = rounds.length > maxRoundsShown ? `The last ${maxRoundsShown} of ${rounds.length}` : 'The';
  const lines = rounds.slice(-maxRoundsShown).map(({ at, data }) => `${(at / 1e9).toFixed(1).padStart(8)} s  ${data}`);
  return [`${which} rounds before it, in episode ${episode.number} (${episode.kind}):`, ...lines];
}

/** Tells each anomaly its episode, and the earliest ones also the rounds that led to them. */
export function withEpisodes(verdicts: readonly Verdict[], history: History): readonly Verdict[] {
  const timeOf = ({ at }: Anomaly): Nanos => at ?? history.endedAt;
  const byTime = verdicts.flatMap(({ anomalies }) => anomalies).sort((a, b) => timeOf(a) - timeOf(b));
  if (byTime.length === 0) return verdicts;
  const episodes = episodesOf(history);
  function placed(anomaly: Anomaly): Anomaly {
    const episode = episodeAt(episodes, timeOf(anomaly));
    if (episode === undefined) return anomaly;
    const isFirstOfName = byTime.find(({ name }) => name === anomaly.name) === anomaly;
    const reproduction = isFirstOfName ? roundsBefore(history, anomaly) : [];
    return { ...anomaly, episode: episode.number, ...(reproduction.length > 0 && { reproduction }) };
  }
  return verdicts.map((verdict) => ({ ...verdict, anomalies: verdict.anomalies.map(placed) }));
}

/** The first episode with an anomaly, after `withEpisodes`. */
export function failedEpisodeOf(verdicts: readonly Verdict[]): number | undefined {
  const numbers = verdicts.flatMap(({ anomalies }) => anomalies).flatMap(({ episode }) => episode ?? []);
  return numbers.sort((a, b) => a - b)[0];
}
