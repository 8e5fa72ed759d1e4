/**
 * Benchmarks porcupine-ts, and compares it with Porcupine if Go is installed.
 *
 * Usage: `npm run bench -- checkers [porcupine] [phases] [groups] [generated]`
 *
 * Timings are noisy. Compare ratios within one run, or the configuration counts, which are exact.
 */
import { hasData } from '../harness/histories/formats/testing/data-set.ts';
import { groups } from './checkers/groups.ts';
import { growth } from './checkers/growth.ts';
import { headToHead } from './checkers/head-to-head.ts';
import { phases } from './checkers/phases.ts';
import { buildPorcupineGo } from './checkers/porcupine-go.ts';

const sections = process.argv.slice(2);
const isSelected = (section: string): boolean => sections.length === 0 || sections.includes(section);

const go = buildPorcupineGo();
if ('missing' in go) console.log(go.missing);
const program = 'program' in go ? go.program : undefined;

if (!hasData) console.log('../shared/data is missing, so only generated histories are measured.');
// Runs only on request, because it would warm up the JIT before the cold pass of `groups`.
if (hasData && sections.includes('phases')) phases();
if (hasData && isSelected('groups')) failUnless(groups());
if (hasData && isSelected('porcupine')) failUnless(await headToHead(program));
if (isSelected('generated')) failUnless(await growth(program));

function failUnless(passed: boolean): void {
  if (!passed) process.exitCode = 1;
}
