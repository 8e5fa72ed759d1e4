import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { declaredExports } from './declared-exports.ts';

const folder = mkdtempSync(join(tmpdir(), 'pitchpole-exports-'));
afterAll(() => rmSync(folder, { recursive: true }));

function exportsIn(source: string): string[] {
  const file = join(folder, 'module.ts');
  writeFileSync(file, source);
  return declaredExports(file);
}

test.each([
  'export const a = (key: string) => import.meta.url; export async function b() {}; export type C = 1; await 1;',
  "export { a, c as b } from './other.js';",
  'export const { a, c: b } = create();',
  "export default { a() {}, 'b': () => 1, ...others } satisfies Module;",
  'const operations: Module = { a, b }; export default operations;',
  'module.exports = { a, b };',
  'exports.a = module.exports.b = () => 1; other.c = 1;',
  'export = { a, b };',
])('finds the names in `%s`', (source) => expect(exportsIn(source)).toEqual(['a', 'b']));

test('names the line of a syntax error', () => expect(() => exportsIn('\nexport const = 1;')).toThrow('module.ts:2'));
