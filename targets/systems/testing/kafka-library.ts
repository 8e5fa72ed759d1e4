/** Stands in for Kafka's client library, which only the nightly suite installs, in tests that reach no broker. */
import { afterAll, beforeAll, vi } from 'vitest';
import * as connection from '../kafka/connection.ts';
import type { Library } from '../kafka/library-types.ts';

/** Applies to the tests of the current file or `describe`. */
export function useFakeKafkaLibrary(): Library {
  const requests = ['produceV11', 'metadataV12', 'initProducerIdV4', 'findCoordinatorV4', 'endTxnV3'];
  const parts: Partial<Library> = {
    ...Object.fromEntries(requests.map((name) => [name, name])),
    NumericMap,
    IS_CONTROL: 0x20,
  };
  const library = parts as Library;
  beforeAll(() => void vi.spyOn(connection, 'protocol').mockReturnValue(library));
  afterAll(() => vi.mocked(connection.protocol).mockRestore());
  return library;
}

class NumericMap extends Map<string, number> {
  postIncrement(key: string, step: number, initial: number): void {
    this.set(key, (this.get(key) ?? initial) + step);
  }
}
