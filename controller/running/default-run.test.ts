import { expect, it } from 'vitest';
import type { Target } from '../../targets/catalogue/flaws.ts';
import { notebook } from '../../targets/catalogue/notebook.fixture.ts';
import { resolveSettings } from '../options/options.ts';
import { defaultRun } from './default-run.ts';

const targetOf = (name: string, kind: Target['kind']): Target => ({ ...notebook, name, kind });
const builtIn = [targetOf('lock', 'mechanism'), targetOf('opossum', 'library')];

function select(flags: Record<string, unknown>, targets: readonly Target[] = []) {
  const all = [...targets, ...builtIn].flatMap((target) =>
    target.patterns.slice(0, 1).map((pattern) => ({ target, pattern })),
  );
  const { chosen, settings } = defaultRun(all, resolveSettings(flags, {}, {}).settings, { targets });
  return {
    seeds: settings.seeds,
    targets: chosen.map(({ target, brief }) => `${target.name}${brief ? ' (brief)' : ''}`),
  };
}

it('runs the built-in patterns briefly, on fewer seeds and without the libraries', () => {
  expect(select({})).toEqual({ seeds: 3, targets: ['lock (brief)'] });
});

it("runs the user's own targets, including libraries, in full and on the usual number of seeds", () => {
  expect(select({}, [targetOf('mine', 'library')])).toEqual({ seeds: undefined, targets: ['mine', 'lock (brief)'] });
});

it.each([
  [{ seeds: '40' }, 40],
  [{ faultPlan: 'severe' }, undefined],
  [{ guided: true }, undefined],
  [{ world: 'docker' }, undefined],
])('does not reduce the seeds with %j', (flags, seeds) => {
  expect(select(flags).seeds).toBe(seeds);
});

it('records everything with --histories all', () => {
  expect(select({ histories: 'all' }).targets).toEqual(['lock']);
});
