import { describe, expect, it } from 'vitest';
import { validityOf } from './finding.ts';
import { abstained, invalid, unknown, valid, worst } from './verdict.ts';

describe('combining results', () => {
  it('ranks invalid above unknown, and unknown above valid', () => {
    expect(worst([])).toBe('valid');
    expect(worst(['valid', 'unknown', 'valid'])).toBe('unknown');
    expect(worst(['valid', 'unknown', 'invalid'])).toBe('invalid');
  });

  it('makes a passing run inconclusive after a warning, but never hides a violation', () => {
    const good = valid('a', 'fine');
    const bad = invalid('b', [{ name: 'stale-read', because: '', operations: [] }], 'no');
    expect(validityOf([good], [])).toBe('valid');
    expect(validityOf([good], ['the partition had no effect'])).toBe('unknown');
    expect(validityOf([good, bad], ['the partition had no effect'])).toBe('invalid');
    expect(validityOf([good, unknown('c', 'budget')], [])).toBe('unknown');
    expect(validityOf([good, abstained('d', 'skipped')], [])).toBe('valid');
    expect(validityOf([abstained('d', 'skipped')], [])).toBe('unknown');
  });
});
