import { expect, test } from 'vitest';
import { javaSource } from './java-source.ts';

test('fills in placeholders', () => {
  expect(javaSource('parts/Http.java', { servicePort: 1234 })).toContain('new InetSocketAddress(1234)');
});

test('rejects a placeholder without a value', () => {
  expect(() => javaSource('parts/Http.java')).toThrow(/servicePort.* parts\/Http\.java/);
});
