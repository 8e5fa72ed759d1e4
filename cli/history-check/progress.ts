/** The progress bar of `check` and `convert`. It appears only on a terminal. */

import { overwrite } from '../../controller/screen.ts';
import type { Screen } from '../../reports/reporter.ts';

const width = 20;

/** @param share The share of the file that has been read, from 0 to 1. */
export function showProgress(screen: Screen, kind: 'check' | 'convert', file: string, share: number): void {
  const bar = '━'.repeat(Math.floor(share * width)).padEnd(width, '╌');
  const doing = share < 1 ? `${Math.floor(100 * share)}% read` : `${kind}ing`;
  overwrite(screen, ` … ${bar} ${doing}  ${file}`.slice(0, Math.max(20, screen.columns - 1)));
}
