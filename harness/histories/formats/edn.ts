/**
 * Reads the EDN histories of Jepsen, Knossos and elle-cli: a vector or a sequence of operation maps, optionally tagged
 * (`#jepsen.history.Op{…}`).
 *
 * A read of `nil` stays null. The caller decides whether that means an empty register or, as in Knossos, an unknown value.
 */
import type { Text } from '../text.ts';
import { readForms } from './edn-reader.ts';
import { fromOpMaps, type Reading } from './op-maps.ts';
import type { ParsedHistory } from './pairing.ts';

/** @throws HarnessError (`bad-input`) with the file, the line and what was expected. */
export const readEdn = (text: Text, file: string, reading?: Reading): ParsedHistory =>
  fromOpMaps(readForms(text, file), file, reading);
