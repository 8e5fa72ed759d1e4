/** No secret of a service on containers reaches any output. */
import { test } from 'vitest';
import { connectEngine } from '#harness/worlds/docker/engine/engine';
import { baseImage } from '#harness/worlds/docker/images/images';
import { expectMaskedFailure, leakyService } from './leaky-service.ts';

test('a failure and its replay have no secret', async () => {
  const pitchpole = leakyService(await baseImage({ engine: connectEngine() }));
  const found = await pitchpole('run -w docker --seeds 1');
  expectMaskedFailure(found, ['result.json', 'junit.xml', 'summary.md']);
  expectMaskedFailure(await pitchpole(`replay ${[...found.files.keys()].find((path) => path.endsWith('.jsonl'))}`), []);
});
