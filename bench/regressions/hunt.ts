/** Searches for one bug until it shows, or until its trials are used up. */

/** What one search with a time limit gave. */
export interface Attempt {
  readonly trials: number;
  readonly anomalies: readonly string[];
  /** The file with its output. */
  readonly log: string;
}

export interface Hunted extends Attempt {
  readonly outcome: 'found' | 'LOST' | 'NOT RUN';
}

interface Wanted {
  readonly trials: number;
  readonly isSymptom: (anomaly: string) => boolean;
}

/**
 * The budget is in trials, so a busy machine only takes longer. A search ends with its time or with any failure, and the next one
 * goes on with the following seed.
 */
export async function hunt(
  bug: Wanted,
  firstSeed: number,
  search: (seed: number) => Promise<Attempt>,
): Promise<Hunted> {
  const others = new Set<string>();
  let trials = 0;
  while (true) {
    const attempt = await search(firstSeed + trials);
    const { log } = attempt;
    trials += attempt.trials;
    if (attempt.trials === 0) return { outcome: 'NOT RUN', trials, anomalies: [], log };
    const symptoms = [...new Set(attempt.anomalies)].filter(bug.isSymptom);
    if (symptoms.length > 0) return { outcome: 'found', trials, anomalies: symptoms, log };
    for (const anomaly of attempt.anomalies) others.add(anomaly);
    if (trials >= bug.trials) return { outcome: 'LOST', trials, anomalies: [...others], log };
  }
}
