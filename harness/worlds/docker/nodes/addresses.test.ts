import { expect, test } from 'vitest';
import { addressesIn, containersByAddress } from './addresses.ts';

test('a container without a fixed address gets none that another has', () => {
  const fixed = new Map(Object.entries({ a: undefined, b: '10.0.0.11', c: undefined }));
  expect(addressesIn('10.0.0', fixed)).toEqual({ a: '10.0.0.12', b: '10.0.0.11', c: '10.0.0.13' });
});

test('a second address is never the first of another container, and never outside the network', () => {
  expect(Object.fromEntries(containersByAddress({ a: '10.0.0.78', b: '10.0.0.200' }))).toEqual({
    '10.0.0.78': 'a',
    '10.0.0.200': 'b',
  });
});
