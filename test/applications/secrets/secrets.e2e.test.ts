/** No secret of a simulated service reaches any output. */
import { expect, test } from 'vitest';
import { expectMaskedFailure, leakyService } from './leaky-service.ts';

const runOnce = 'run -w sim --seeds 1 --workers 0';

test('a failure has no secret, and its shrunk script replays with the secret of its input', async () => {
  const pitchpole = leakyService('node');
  const found = await pitchpole(runOnce);
  expectMaskedFailure(found, ['result.json', 'junit.xml', 'summary.md']);
  const again = await pitchpole(`replay ${/replay (\S+shrunk\S+)/.exec(found.out)?.[1]}`);
  expectMaskedFailure(again, []);
  expect(again.err).not.toContain('differs');
});

test('a crash test has no secret', async () => {
  expectMaskedFailure(await leakyService('node')('crash app -w sim --json'), ['result.json']);
});

test('a failed start has no secret', async () => {
  const { out, err } = await leakyService('node')(runOnce, 'exit');
  expect(out + err).toContain('postgres://a:***@db');
});
