import { expect, it } from 'vitest';
import { instrument } from './instrument.ts';
import { isComparable, switchVariable } from './rewrite.ts';
import { createSwitch } from './switch.ts';

it.each([
  [1, { size: 2 }],
  [2, { size: 2 }],
  [3, { size: 0 }],
  [1, null],
])('a mutant reported as inert does not change the result for %j and %j', async (...given) => {
  const text = `function f(n, box) {
      const seen = [];
      if (box !== null && n < box.size) seen.push(n + box.size);
      if (seen.push(0) > 0 || n-- > 0) seen.push(n * 1);
      return seen;
    }`;
  const { texts, mutants } = await instrument([{ path: '/f.js', text }], (path) => path);
  const switched = createSwitch();
  const call = (code = ''): unknown => new Function(switchVariable, `${code}; return f`)(switched)(...given);
  expect(call(texts.coverage.get('/f.js'))).toEqual(call(text));
  const inert = switched.inert();
  expect(inert.length).toBeGreaterThan(0);
  for (const id of inert) {
    switched.choose(id);
    expect(call(texts.mutants.get('/f.js'))).toEqual(call(text));
  }
  switched.choose(mutants[0]?.id);
  expect(call(texts.mutants.get('/f.js'))).toBeUndefined();
});

it.each([
  'a.delete(b)',
  'f?.() > 1',
  'f<T>(a) > 1',
  'f!(a)',
  '--left === 0',
  '(a += 1) > 2',
  '(a >>= 1) > 2',
  'await a',
])('does not evaluate %s twice', (code) => expect(isComparable('ConditionalExpression', code)).toBe(false));
