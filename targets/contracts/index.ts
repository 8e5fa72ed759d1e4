/** The contracts, by mechanism. To add one, write its folder, list it here, and export its function from `api/index.ts`. */
import { definition as consensus } from './consensus/contract.ts';
import type { ContractDefinition } from './parts/definition.ts';

const definitions: readonly ContractDefinition<unknown>[] = [consensus];

export const contracts = new Map(definitions.map((definition) => [definition.mechanism, definition]));
