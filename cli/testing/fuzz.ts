/**
 * Feeds mutated histories to `pitchpole check`, for the unit tests and `bench/fuzz.ts`.
 *
 * A history that gets a verdict is checked again with an invalid last line. A reader that stops early would repeat its
 * verdict instead of rejecting the file.
 */

import type { Registry } from '../../controller/registry.ts';
import { HarnessError } from '../../harness/core/util/errors.ts';
import { createRandom } from '../../harness/core/util/random.ts';
import { mutate } from '../../harness/histories/formats/testing/mutations.ts';
import type { Specimen } from '../../harness/histories/formats/testing/specimens.ts';
import { checkHistory } from '../history-check/check-history.ts';

export interface Outcome {
  /** A verdict, or `refused`. */
  readonly word: string;
  readonly format: string;
}

/** A mutated specimen. The same seed gives the same mutant. */
export interface Mutant {
  readonly bytes: Uint8Array;
  /** The seed, the specimen and the mutations, for debugging. */
  readonly description: string;
}

export function mutantOf(specimens: readonly Specimen[], seed: number): Mutant {
  const random = createRandom(seed);
  const { name, bytes } = random.pick(specimens);
  const mutated = mutate(
    bytes,
    random,
    specimens.map((specimen) => specimen.bytes),
  );
  return { bytes: mutated.bytes, description: `seed ${seed}: ${name}, ${mutated.names.join(', ')}` };
}

/** Throws if the check fails with an unexpected error, or gives a verdict without reading to the end. */
export async function checkMutant({ bytes, description }: Mutant): Promise<Outcome> {
  const outcome = await outcomeOf(bytes, description);
  if (outcome.word === 'refused') return outcome;
  // Jepsen's logs and history.txt may contain arbitrary text, so the line must look like a malformed operation.
  const poison = outcome.format.startsWith('jepsen-') ? '\n7\t:ok\t:read\t@\nINFO  jepsen.util - @@@\n' : '\n@@@\n';
  const poisoned = await outcomeOf(new Uint8Array([...bytes, ...new TextEncoder().encode(poison)]), description);
  if (poisoned.word !== 'refused') throw new Error(`${description}: ${outcome.word} without having read to the end`);
  return outcome;
}

async function outcomeOf(bytes: Uint8Array, description: string): Promise<Outcome> {
  try {
    const { verdict, format } = await checkHistory(bytes, 'mutant', {}, emptyRegistry);
    return { word: verdict, format };
  } catch (error) {
    if (error instanceof HarnessError && (error.code === 'bad-input' || error.code === 'bad-usage')) {
      return { word: 'refused', format: '?' };
    }
    throw new Error(`${description}: ${error instanceof Error ? error.stack : String(error)}`);
  }
}

/** Without patterns, a pitchpole history is checked with the model in its header. */
const emptyRegistry = (): Promise<Registry> =>
  Promise.resolve({ targets: {}, workloads: {}, nemeses: {}, checkers: {} } as unknown as Registry);
