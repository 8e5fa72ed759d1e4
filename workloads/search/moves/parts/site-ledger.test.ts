import { expect, it } from 'vitest';
import { createRandom } from '#harness/core/util/random';
import { SiteLedger, type Situation } from './site-ledger.ts';

const load: Situation = { target: 'n1', activity: 'load' };
const hook: Situation = { target: 'n1', activity: 'hook' };
const seeds = Array.from({ length: 20 }, (_, seed) => seed);

/** Each situation comes with the number of calls at each of its sites. */
function ledgerOf(...seen: readonly [Situation, Record<string, number>][]): SiteLedger {
  const ledger = new SiteLedger();
  for (const [situation, counts] of seen) {
    ledger.see(
      situation,
      Object.entries(counts).map(([name, calls]) => ({ name, call: 'write', calls })),
    );
  }
  return ledger;
}

function crash(ledger: SiteLedger, length: number, seed: number, situations = [load]): string[] {
  const random = createRandom(seed);
  return Array.from({ length }, () => {
    const situation = ledger.takeTurn(situations, random);
    const name = String(ledger.choose(situation, random)?.name);
    ledger.count(situation, name, 'crashes');
    return name;
  });
}

it('tries every site before it repeats one, the rare ones first', () => {
  for (const seed of seeds) {
    expect(crash(ledgerOf([load, { a: 900, b: 1, c: 30 }]), 6, seed).join('')).toBe('bcabca');
  }
});

it('leaves the sites that earlier trials have tried for later', () => {
  const first = ledgerOf([load, { a: 900, b: 1, c: 30 }]);
  crash(first, 2, 1);
  const second = new SiteLedger(first.attempts());
  second.see(load, [
    { name: 'a', call: 'write', calls: 900 },
    { name: 'b', call: 'write', calls: 1 },
  ]);
  expect(crash(second, 1, 1)).toEqual(['a']);
  expect(Object.values(second.attempts())).toEqual([1]);
});

it('lets the seed order sites that are about as rare', () => {
  const firsts = seeds.flatMap((seed) => crash(ledgerOf([load, { a: 5, b: 6, c: 7 }]), 1, seed));
  expect(new Set(firsts).size).toBe(3);
});

it('lets no activity wait for the many sites of another', () => {
  for (const seed of seeds) {
    const ledger = ledgerOf([load, { a: 900 }], [hook, { a: 1, b: 1, c: 1, d: 1 }]);
    expect(crash(ledger, 2, seed, [load, hook])).toContain('a');
    crash(ledger, 3, seed, [load, hook]);
    expect(ledger.coverage()).toEqual({ tried: 5, seen: 5 });
  }
});

it('goes on after a site that does not come, and keeps it as untried', () => {
  const ledger = ledgerOf([load, { rare: 1, usual: 900 }]);
  ledger.count(load, 'rare', 'misses');
  expect(crash(ledger, 1, 1)).toEqual(['usual']);
  expect(ledger.missed(load)).toMatchObject([{ name: 'rare' }]);
  expect(ledger.coverage()).toEqual({ tried: 1, seen: 2 });
});

it('waits at one node for the site of another only if they have one in common', () => {
  const replicas = ledgerOf([load, { a: 900, b: 1 }], [{ ...load, target: 'n2' }, { a: 900 }]);
  expect(replicas.choose({ ...load, target: 'n2' }, createRandom(1))?.name).toBe('b');
  expect(ledgerOf([load, { a: 1 }]).choose({ ...load, target: 'n2' }, createRandom(1))).toBeUndefined();
});

it('looks for the sites of an activity at each target before it repeats a site', () => {
  const ledger = ledgerOf([load, { a: 1 }]);
  const random = createRandom(1);
  crash(ledger, 1, 1);
  for (const target of ['n2', 'n3']) ledger.takeTurn([{ ...hook, target }], random);
  expect(ledger.takeTurn([load, hook], random)).toBe(hook);
});

it('knows when only one activity has untried sites', () => {
  const ledger = ledgerOf([load, { a: 1 }], [hook, { b: 1 }]);
  expect(ledger.hasLeftOnly('n1', ['hook'])).toBe(false);
  ledger.count(load, 'a', 'crashes');
  expect(ledger.hasLeftOnly('n1', ['hook'])).toBe(true);
  ledger.count(hook, 'b', 'misses');
  expect(ledger.hasLeftOnly('n1', ['hook'])).toBe(false);
});
