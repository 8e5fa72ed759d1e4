import { expect, it } from 'vitest';
import { createSeal } from './seal.ts';

it('freezes the first messages of each type, and a sample of the later ones', () => {
  const seal = createSeal();
  const frozen = (type: string, count: number): readonly boolean[] =>
    Array.from({ length: count }, (_, number) => {
      const entries = [{ number }];
      const message = { type, entries };
      seal(message);
      expect(Object.isFrozen(entries[0])).toBe(Object.isFrozen(message));
      return Object.isFrozen(message);
    });
  const often = frozen('append', 1000);
  expect(often.slice(0, 100)).not.toContain(false);
  expect(often.slice(100).filter(Boolean).length).toBeGreaterThan(100);
  expect(often).toContain(false);
  expect(frozen('install', 5)).not.toContain(false);
});

it('samples independently in each world', () => {
  const [first, second] = [createSeal(), createSeal()];
  const checksums = (seal: typeof first) => Array.from({ length: 300 }, (_, count) => seal({ type: 'ping', count }));
  expect(checksums(first)).toEqual(checksums(second));
});
