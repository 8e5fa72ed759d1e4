/** What every contract must do. A new one is covered as soon as it is listed. */
import { describe, expect, it } from 'vitest';
import { adapterOf, flawsOf } from '../../bench/contracts/detect.ts';
import { targets } from '../../targets/catalogue.ts';
import { contracts } from '../../workloads/contracts/index.ts';

describe.each([...contracts])('the contract %s', (mechanism, { patterns }) => {
  const reference = targets[mechanism as keyof typeof targets];

  it('lists every pattern of its mechanism', () => {
    const specified = patterns.filter(({ id }) => id !== `${mechanism}/generated`);
    expect(specified.map(({ id }) => id).sort()).toEqual(reference.patterns.map(({ id }) => id).sort());
  });

  it('gives each scenario a name of its own, which is not that of a flaw', () => {
    const names = patterns
      .flatMap((pattern) => ('scenarios' in pattern ? pattern.scenarios : []))
      .map(({ name }) => name);
    const all = [...names, ...new Set(flawsOf(reference).map(({ flaw }) => flaw.name))];
    expect(all).toEqual([...new Set(all)]);
  });

  it('explains misses only of flaws that exist', async () => {
    const { misses } = await adapterOf(reference);
    expect(flawsOf(reference).map(({ flaw }) => flaw.name)).toEqual(expect.arrayContaining(Object.keys(misses)));
  });
});
