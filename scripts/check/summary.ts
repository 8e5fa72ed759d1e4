/** Says what `npm run check` runs, and what it leaves out. */
import { counted } from '../../harness/core/measure/format.ts';
import type { Changes } from './changes.ts';
import type { Plan } from './plan.ts';
import type { Selection } from './selection.ts';

/** A change to a basic module has hundreds of related tests. */
const maxListed = 12;

export function describeRun({ files, origin }: Changes, { selected }: Selection): string {
  const tests = selected.length === 0 ? 'No test is selected.' : `Selected ${counted(selected.length, 'test file')}:`;
  return [`${counted(files.length, 'file')} ${origin}. ${tests}`, ...selected.map((test) => `  ${test}`), ''].join(
    '\n',
  );
}

export function describeLeft({ selected, overBudget, tooSlow, untested, total }: Selection, { builds }: Plan): string {
  const unrelated = total - selected.length - overBudget.length - tooSlow.length;
  return [
    '',
    ...listed('Related tests that were left to `npm test` for lack of time', overBudget),
    ...listed('Related tests that were left to `npm test -- containers`, the release suite or the soak job', tooSlow),
    ...listed('Changed files for which no test was selected', untested),
    `Also left out: ${counted(unrelated, 'other test file')}, tests with the tag \`release\`, ${builds ? '' : 'the build, '}and knip.`,
  ].join('\n');
}

function listed(title: string, files: readonly string[]): string[] {
  if (files.length === 0) return [];
  const more = files.length > maxListed ? [`and ${files.length - maxListed} more`] : [];
  return [`${title} (${files.length}):`, ...[...files.slice(0, maxListed), ...more].map((line) => `  ${line}`)];
}
