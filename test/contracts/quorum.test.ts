import { expect, it } from 'vitest';
import { detect, flawsOf } from '../../bench/contracts/detect.ts';
import { quorum } from '../../targets/mechanisms/quorum/patterns.ts';

it('finds quorums that do not overlap, and passes their fix', async () => {
  const attempt = {
    ...flawsOf(quorum).find(({ flaw }) => flaw.name === 'no-overlap'),
    scenario: 'bare-quorums',
    seed: 1,
  };
  expect(await detect(quorum, { ...attempt, isBuggy: true })).toMatchObject([
    { outcome: 'failed', namesPattern: true },
  ]);
  expect(await detect(quorum, attempt)).toMatchObject([{ outcome: 'passed' }]);
});
