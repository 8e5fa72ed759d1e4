import { expect, test } from 'vitest';
import { milliseconds } from '../../harness/core/model/define.ts';
import { runOnce } from '../../harness/run/run.ts';
import { scenarioOf, settingsOf } from '../../harness/run/run-config.ts';
import { testsOf } from '../../targets/catalogue/tests.ts';
import { nemeses, workloads } from '../../targets/catalogue.ts';
import { consensus } from '../../targets/mechanisms/consensus/patterns.ts';

test.each([1, 2, 3, 4, 5])('a correct cluster survives repeated wipes of a minority: seed %i', async (seed) => {
  const pattern = consensus.patterns[3];
  const [flaw] = testsOf(pattern);
  if (flaw === undefined) throw new Error('there is no flaw');
  const wipe = { nemesis: 'wipe', options: { target: 'all' }, lasts: milliseconds(200) };
  const again = { every: [milliseconds(300), milliseconds(900)], of: wipe } as const;
  const scenario = { ...scenarioOf(flaw, 'sim'), faults: [again] };
  const settings = settingsOf(consensus, flaw, scenario);
  const registries = { workloads, nemeses };
  const { valid, faults, history } = await runOnce({
    target: consensus,
    pattern,
    test: flaw,
    scenario,
    settings,
    seed,
    world: 'sim',
    registries,
  });
  expect(valid).toBe('valid');
  expect(faults).toBeGreaterThan(3);
  expect(Math.max(...history.faults.map(({ nodes }) => nodes.length))).toBe(2);
});
