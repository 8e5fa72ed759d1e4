/**
 * Reads elle-cli's JSON histories: an array or a sequence of Jepsen's operation maps, such as
 * `{"process": 0, "type": "invoke", "f": "txn", "value": [["append", 3, 1], ["r", 3, null]]}`.
 */
import type { Text } from '../text.ts';
import { jsonElements } from './json-survey.ts';
import { fromOpMaps, type Reading } from './op-maps.ts';
import type { ParsedHistory } from './pairing.ts';

/** @throws HarnessError (`bad-input`) with the file, the line and what was expected. */
export const readJson = (text: Text, file: string, reading?: Reading): ParsedHistory =>
  fromOpMaps(jsonElements(text, file), file, reading);
