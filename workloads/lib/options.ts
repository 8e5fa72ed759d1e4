/** How workloads read their options. */
import { optionReaders } from '../../harness/core/util/options.ts';

export const { numberOption, stringOption, choiceOption, booleanOption, refuse } = optionReaders('workload');
