import { apiPage } from './api.ts';
import { contractsPage, patternsPage } from './contracts.ts';
import { definitionsPage } from './definitions.ts';
import { cliPage, configPage } from './interfaces.ts';

/** The generator of each page, by its path from the repository root. */
export const pages: Readonly<Record<string, () => string | Promise<string>>> = {
  'docs/reference/cli.md': cliPage,
  'docs/reference/config.md': configPage,
  'docs/reference/api.md': apiPage,
  'docs/reference/contracts.md': contractsPage,
  'docs/reference/patterns.md': patternsPage,
  'docs/reference/nemeses.md': () => definitionsPage('nemeses'),
  'docs/reference/workloads.md': () => definitionsPage('workloads'),
  'docs/reference/checkers.md': () => definitionsPage('checkers'),
};
