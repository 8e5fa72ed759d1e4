// Counts the tests of all stages together. `tally-reporter.ts` sends a result for each test file.

export function createTally() {
  const files = [];
  const total = (field) => files.reduce((sum, file) => sum + file[field], 0);
  const failures = () => files.flatMap((file) => file.failures);
  return {
    add(file) {
      files.push(file);
      for (const failure of file.failures) console.log(`✕ ${failure}`);
    },
    progress: () => `${files.length} test files done, ${failures().length} tests failed`,
    /** What was skipped, and what failed. */
    remarks() {
      const lines = [];
      if (total('lackingData') > 0) lines.push('Skipped the tests that need ../shared, which does not exist.');
      const skipping = files.filter((file) => file.lackingTools > 0).map(({ name }) => name);
      if (skipping.length > 0)
        lines.push(`Skipped tests that need root, Linux or a missing tool in: ${skipping.join(', ')}.`);
      return [...lines, ...failures().map((failure) => `✕ ${failure}`)];
    },
    /** In Vitest's own format, which the readers of CI logs know. */
    count() {
      const counts = {
        failed: failures().length,
        passed: total('passed'),
        skipped: total('lackingData') + total('lackingTools'),
      };
      const parts = Object.entries(counts).flatMap(([state, count]) => (count > 0 ? `${count} ${state}` : []));
      const all = counts.failed + counts.passed + counts.skipped;
      return all === 0 ? 'No tests ran.' : `      Tests  ${parts.join(' | ')} (${all})`;
    },
  };
}
